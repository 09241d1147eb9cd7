/**
 * An Erlang module that runs in each node. It replaces epmd, which has one port for a node where chronik needs two: the
 * node's own and its proxy's. It also reports the Raft state as JSON, because RabbitMQ's tools start a VM per query.
 */
export const AGENT = 'chronik_agent'

export const AGENT_SOURCE = `-module(${AGENT}).
-export([start_link/0, register_node/3, names/1, address_please/3, port_please/2, boot/0]).

%% The callbacks of erl_epmd.
start_link() -> ignore.
register_node(_Name, _Port, _Family) -> {ok, -1}.
names(_Host) -> {ok, []}.
address_please(_Name, _Host, _Family) -> {ok, {127, 0, 0, 1}}.
port_please(Name, Host) when is_atom(Name) -> port_please(atom_to_list(Name), Host);
port_please(Name, _Host) ->
    case os:getenv("CHRONIK_PORT_" ++ Name) of
        false -> noport;
        Port -> {port, list_to_integer(Port), 6}
    end.

boot() ->
    Port = list_to_integer(os:getenv("CHRONIK_AGENT_PORT")),
    spawn(fun() ->
        {ok, Listener} = gen_tcp:listen(Port, [{ip, loopback}, {active, false}, {reuseaddr, true}, {backlog, 128}]),
        accept(Listener)
    end),
    rabbit:boot().

%% Each connection gets one report.
accept(Listener) ->
    {ok, Socket} = gen_tcp:accept(Listener),
    spawn(fun() -> catch gen_tcp:send(Socket, report()), gen_tcp:close(Socket) end),
    accept(Listener).

report() ->
    Names = try [element(1, Row) || Row <- ets:tab2list(ra_state)] catch error:badarg -> [] end,
    Members = [Member || Name <- Names, Member = #{} <- [catch member({Name, node()})]],
    rabbit_json:encode(#{isRunning => rabbit:is_running(), members => Members}).

member({Name, _} = Id) ->
    #{state := Before} = ra:key_metrics(Id),
    {ok, #{log := Log, cluster := Cluster, machine := Machine} = Member, _} = ra:member_overview(Id, 1000),
    #{state := After} = ra:key_metrics(Id),
    #{name => Name, states => [Before, After], term => map_get(current_term, Member),
      leader => case Member of #{leader_id := {_, Leader}} -> Leader; _ -> null end,
      commit => map_get(commit_index, Member), applied => map_get(last_applied, Member),
      lastIndex => map_get(last_index, Log), replicas => [Node || {_, Node} <- maps:keys(Cluster)],
      connected => [Node || {_, Node} <- maps:keys(Cluster), lists:member(Node, [node() | nodes()])],
      messages => maps:get(num_messages, Machine, 0)}.
`
