%% Starts RabbitMQ again and again in one VM, which saves loading its code. It runs while a connection to the agent's
%% port is open. Afterwards, the VM prints "restarts: stopped" if nothing is left of it, and otherwise halts.
-module(restarts).
-export([boot/0]).

boot() ->
    Port = list_to_integer(os:getenv("CHRONIK_AGENT_PORT")),
    spawn(fun() ->
        {ok, Listener} = gen_tcp:listen(Port, [{ip, loopback}, {active, false}, {reuseaddr, true}]),
        serve(Listener, applications(), [Key || {Key, _} <- persistent_term:get()])
    end).

serve(Listener, Applications, Terms) ->
    io:format("restarts: stopped~n"),
    {ok, Socket} = gen_tcp:accept(Listener),
    Starter = spawn(fun() -> io:format("restarts: result ~P~n", [catch rabbit:start(), 30]) end),
    _ = gen_tcp:recv(Socket, 0),
    gen_tcp:close(Socket),
    exit(Starter, kill),
    [application:stop(Name) || Name <- applications() -- Applications],
    [persistent_term:erase(Key) || {Key, _} <- persistent_term:get(), not lists:member(Key, Terms), is_state(Key)],
    Left = [Name || Name <- registered(), is_state(Name)] ++ dets:all() ++ (applications() -- Applications),
    case Left of
        [] -> serve(Listener, Applications, Terms);
        _ -> io:format("restarts: left ~p~n", [Left]), halt()
    end.

applications() -> [Name || {Name, _, _} <- application:which_applications()].

%% Logging can be set up only once.
is_state(Name) ->
    Pattern = "^\\W*(rabbit(?!_prelaunch|_log)|ra_|khepri|osiris|2F)",
    re:run(io_lib:format("~0P", [Name, 4]), Pattern) =/= nomatch.
