using AkkaKv.Cluster;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Sentinel.Requests;
using AkkaKv.Sentinel.Routers;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// The clients of the sentinel's RESP port and their pending requests. Each client is answered in order: while a monitor handles one request, the next ones
/// wait.
/// </summary>
/// <param name="masters">The masters that the sentinel watches.</param>
/// <param name="directory">The sentinel-wide state that SENTINEL commands read and change.</param>
/// <param name="statistics">Provides the process figures for INFO.</param>
/// <param name="shutdown">Performs the SHUTDOWN command.</param>
/// <param name="access">The users that may log in on the sentinel's port.</param>
/// <param name="clock">The sentinel's clock.</param>
internal sealed class SentinelClients(
    WatchedMasters masters, SentinelGlobalState directory, SentinelStatistics statistics, Action shutdown, LocalCommandAccessControl access, IClock clock)
{
    private readonly Dictionary<SentinelClientConnection, ConnectedClient> _clients = [];
    private readonly Dictionary<long, PendingMonitorRequest> _tickets = [];

    /// <summary>The requests that wait for <see cref="TryPort"/>.</summary>
    private readonly Dictionary<ConnectedClient, SentinelArguments> _trying = [];
    private long _lastTicket;

    /// <summary>The status of the cluster, for operators.</summary>
    public IClusterStatusSource? Status { get; init; }

    /// <summary>The router that clients are given.</summary>
    public required RouterAsMaster Router { get; init; }

    /// <summary>Finds out whether a port takes a connection, and calls back inside the sentinel's actor.</summary>
    public required Action<HostPort, Action<bool>> TryPort { get; init; }

    /// <summary>The number of connected clients.</summary>
    public int Count => _clients.Count;

    /// <summary>The number of clients subscribed to events.</summary>
    public int ListenerCount => _clients.Values.Count(client => client.Session.IsSubscribed);

    /// <summary>The total number of connections accepted.</summary>
    public long ConnectionsReceived { get; private set; }

    /// <summary>The total number of requests received.</summary>
    public long RequestsReceived { get; private set; }

    private static ReadOnlySpan<byte> MonitorFailed => "-ERR The monitor of this master failed and was replaced; the command may not have been executed\r\n"u8;

    /// <summary>Registers a client that has connected to the sentinel.</summary>
    public void Add(SentinelClientConnection connection)
    {
        var session = new SentinelSession(
            ++ConnectionsReceived,
            connection.RemoteEndPoint.ToString(),
            connection.LocalEndPoint.ToString(),
            clock.SentinelMs(),
            access,
            new OutputBuffer())
        {
            SocketNumber = connection.SocketNumber,
            Member = connection.Member,
            ListOtherRouters = connection.Member is null ? null : Router.ListOtherRouters,
        };
        _clients.Add(connection, new ConnectedClient(connection, session));
        connection.MustLogIn = session.MustLogIn;
        connection.StartReceiving();
    }

    /// <summary>Takes the clients of the previous generation of voters. Of the requests that its monitors have left open, only queries are repeated.</summary>
    public void TakeOver(SentinelClients former)
    {
        (ConnectionsReceived, RequestsReceived) = (former.ConnectionsReceived, former.RequestsReceived);
        foreach (var (connection, client) in former._clients)
        {
            _clients.Add(connection, client);
        }

        foreach (var (client, route, request) in former._tickets.Values.Where(ticket => _clients.ContainsKey(ticket.Client.Connection)))
        {
            client.IsAwaiting = false;
            if (route.IsJoined || route.Subcommand.Name is "master" or "replicas" or "slaves" or "sentinels" or "ckquorum")
            {
                Route(client, request);
            }
            else
            {
                client.Session.Reply.Error("ERR The voters have changed; the command may not have been executed");
            }

            Continue(client);
        }

        foreach (var (client, request) in former._trying.Where(waiting => _clients.ContainsKey(waiting.Key.Connection)))
        {
            client.IsAwaiting = false;
            Route(client, request);
            Continue(client);
        }

        former._trying.Clear();
    }

    /// <summary>Removes a client that has disconnected from the sentinel.</summary>
    public void Remove(SentinelClientConnection connection) => _clients.Remove(connection);

    /// <summary>Builds the named sections of the sentinel's INFO; all sections if none is named.</summary>
    public string Describe(ReadOnlySpan<string> sections) => SentinelInfo.Write(sections, statistics.Collect(this), masters.Masters);

    /// <summary>Closes the connections of all the sentinel's clients.</summary>
    public void Close()
    {
        foreach (var connection in _clients.Keys)
        {
            connection.Close();
        }
    }

    /// <summary>Handles a sentinel client's new requests. Those that need no answer from a master's monitor actor are executed at once.</summary>
    public void OnRequests(RequestsArrived arrived)
    {
        if (!_clients.TryGetValue(arrived.Connection, out var client))
        {
            return;
        }

        if (!client.HasSentRequests && client.Connection.CertifiedNames is { Count: > 0 } names)
        {
            client.Session.LogInByCertificate(names, clock.SentinelMs());
        }

        client.HasSentRequests = true;
        foreach (var request in arrived.Requests)
        {
            client.Waiting.Enqueue(request);
        }

        client.ProtocolError = arrived.ProtocolError;
        Continue(client);
    }

    /// <summary>Handles a monitor's answer to a client's command.</summary>
    public void OnAnswer(MonitorCommandReply answer)
    {
        if (!_tickets.TryGetValue(answer.Ticket, out var ticket))
        {
            return;
        }

        ticket.Answers[answer.MasterName] = answer.Reply;
        CloseIfComplete(answer.Ticket, ticket);
    }

    /// <summary>
    /// Fails the client requests that wait for a master's monitor actor that has stopped. A crashed monitor is replaced, but the requests are not retried,
    /// because one of them may have caused the crash.
    /// </summary>
    public void OnMonitorGone(IMailbox monitor)
    {
        var error = masters.Replace(monitor) ? MonitorFailed : "-ERR No such master with that name\r\n"u8;
        foreach (var (number, ticket) in _tickets.Where(open => open.Value.Asked.ContainsKey(monitor)).ToList())
        {
            ticket.Answers.TryAdd(ticket.Asked[monitor], error.ToArray());
            CloseIfComplete(number, ticket);
        }
    }

    /// <summary>Publishes an event to all subscribers.</summary>
    public void Publish(string channel, string message)
    {
        foreach (var client in _clients.Values.ToList())
        {
            if (client.Session.Publish(channel, message))
            {
                client.Connection.SendOrDisconnect(client.Session.Reply.Output);
            }
        }
    }

    private void Continue(ConnectedClient client)
    {
        while (!client.IsAwaiting && client.Waiting.TryDequeue(out var request))
        {
            RequestsReceived++;
            var result = request.Count == 0 ? SentinelRequestOutcome.Replied : client.Session.Execute(request, clock.SentinelMs());
            if (request.Count > 0 && request.Is(0, "acl") && EndRefused(client))
            {
                return;
            }

            if (result == SentinelRequestOutcome.Forward)
            {
                Forward(client, request);
            }
            else if (result == SentinelRequestOutcome.Close)
            {
                client.Connection.SendOrDisconnect(client.Session.Reply.Output);
                client.Connection.CloseWhenSent();
                return;
            }
        }
        if (client.IsAwaiting)
        {
            client.Connection.SendOrDisconnect(client.Session.Reply.Output);
            return;
        }
        if (client.ProtocolError is { } problem)
        {
            client.Session.Reply.Error(problem);
            client.Connection.SendOrDisconnect(client.Session.Reply.Output);
            client.Connection.CloseWhenSent();
            return;
        }
        client.Connection.SendOrDisconnect(client.Session.Reply.Output);
        client.Connection.MustLogIn = client.Session.MustLogIn;
        client.Connection.ResumeReading();
    }

    /// <summary>
    /// After an ACL change, closes the connections whose user was deleted or has lost access to their subscriptions. Returns true if that includes the calling
    /// client, which still gets its reply.
    /// </summary>
    private bool EndRefused(ConnectedClient client)
    {
        var refused = _clients.Values.Where(other => !other.Session.MayStay).ToList();
        foreach (var other in refused)
        {
            End(other, client);
        }

        return refused.Contains(client);
    }

    private void Forward(ConnectedClient client, SentinelArguments request)
    {
        var reply = client.Session.Reply;
        switch (request[0].ToLowerInvariant())
        {
            case "info" when request.Count == 2 && request.Is(1, IClusterStatusSource.Section) && Status is { } status:
                reply.Bulk(status.Describe(isRedacted: false));
                break;
            case "info":
                reply.Bulk(Describe(request.From(1)));
                break;
            case "role":
                reply.Array(2);
                reply.Bulk("sentinel");
                var names = masters.Masters;
                reply.Array(names.Count);
                foreach (var master in names)
                {
                    reply.Bulk(master.Name);
                }

                break;
            case "shutdown":
                shutdown();
                break;
            case "publish":
                if (RedisSentinelHello.Parse(request[2]) is { } greeting)
                {
                    masters.Find(greeting.MasterName)?.Post(new RedisHelloArrived(request[2]));
                }

                // Redis Sentinel always answers PUBLISH with 1.
                reply.Integer(1);
                break;
            case "client" when request.Is(1, "list"):
                if (SentinelClientFilter.ForList(request, out var isListed) is { } mistake)
                {
                    reply.Error(mistake);
                }
                else
                {
                    reply.Bulk(string.Concat(_clients.Values
                        .Select(listed => listed.Session).Where(isListed).OrderBy(session => session.Id)
                        .Select(session => session.Describe(clock.SentinelMs()) + "\n")));
                }

                break;
            case "client":
                Kill(client, request);
                break;
            default:
                Route(client, request);
                break;
        }
    }

    private void Route(ConnectedClient client, SentinelArguments request)
    {
        if (Router.IsShownBeside(masters.Masters) && Router.FindPortToTry(request) is { } port)
        {
            (client.IsAwaiting, _trying[client]) = (true, request);
            TryPort(port, isOpen => AnswerAfterTry(client, isOpen ? null : port));
            return;
        }

        if ((Router.IsShownBeside(masters.Masters) && Router.TryAnswer(request, client.Session.Reply))
            || SentinelCommands.ExecuteOrRoute(directory, request, client.Session.Reply) is not { } route)
        {
            return;
        }

        if (route.MasterNames.Count == 0)
        {
            WriteAnswers(new PendingMonitorRequest(client, route, request));
            return;
        }
        var number = ++_lastTicket;
        client.IsAwaiting = true;
        var ticket = _tickets[number] = new PendingMonitorRequest(client, route, request);
        foreach (var name in route.MasterNames)
        {
            var monitor = masters.Find(name)!;
            ticket.Asked[monitor] = name;
            monitor.Post(new ExecuteSentinelCommand(number, request, client.Session.Reply.RespVersion));
        }
    }

    private void AnswerAfterTry(ConnectedClient client, HostPort? silentPort)
    {
        if (_trying.Remove(client, out var request) && _clients.ContainsKey(client.Connection))
        {
            client.IsAwaiting = false;
            Router.TryAnswer(request, client.Session.Reply, silentPort);
            Continue(client);
        }
    }

    private void CloseIfComplete(long number, PendingMonitorRequest ticket)
    {
        if (ticket.Answers.Count < ticket.Route.MasterNames.Count)
        {
            return;
        }

        _tickets.Remove(number);
        var client = ticket.Client;
        client.IsAwaiting = false;
        if (!_clients.ContainsKey(client.Connection))
        {
            return;
        }

        WriteAnswers(ticket);
        Continue(client);
    }

    private void WriteAnswers(PendingMonitorRequest ticket)
    {
        var reply = ticket.Client.Session.Reply;
        var listsRouter = ticket.Route.Subcommand.Name is "masters" or "primaries" && Router.IsShownBeside(masters.Masters);
        if (ticket.Route.IsJoined)
        {
            reply.Array(ticket.Route.ArrayLength + (listsRouter ? 1 : 0));
        }

        foreach (var name in ticket.Route.MasterNames)
        {
            reply.Literal(ticket.Answers[name]);
        }

        // The router comes last, because tools go on with the first master of the list.
        if (listsRouter)
        {
            Router.WriteMaster(reply);
        }
    }

    /// <summary>Implements CLIENT KILL, with an address or with filters.</summary>
    private void Kill(ConnectedClient killer, SentinelArguments request)
    {
        var reply = killer.Session.Reply;
        if (request.Count == 3)
        {
            var victim = _clients.Values.FirstOrDefault(client => client.Session.Address == request[2]);
            if (victim is null)
            {
                reply.Error("ERR No such client");
                return;
            }
            reply.Ok();
            End(victim, killer);
            return;
        }
        if (SentinelClientFilter.ForKill(request, killer.Session, access, out var isMeant) is { } mistake)
        {
            reply.Error(mistake);
            return;
        }
        var victims = _clients.Values.Where(client => isMeant(client.Session)).ToList();
        reply.Integer(victims.Count);
        foreach (var victim in victims)
        {
            End(victim, killer);
        }
    }

    /// <summary>A client that kills its own connection still gets the reply.</summary>
    private static void End(ConnectedClient victim, ConnectedClient killer)
    {
        if (victim != killer)
        {
            victim.Connection.Close();
            return;
        }
        killer.Connection.SendOrDisconnect(killer.Session.Reply.Output);
        killer.Connection.CloseWhenSent();
    }

    private sealed class ConnectedClient(SentinelClientConnection connection, SentinelSession session)
    {
        public SentinelClientConnection Connection { get; } = connection;

        public SentinelSession Session { get; } = session;

        public Queue<SentinelArguments> Waiting { get; } = new();

        public string? ProtocolError { get; set; }

        public bool HasSentRequests { get; set; }

        public bool IsAwaiting { get; set; }
    }

    private sealed record PendingMonitorRequest(ConnectedClient Client, SentinelSubcommandRoute Route, SentinelArguments Request)
    {
        /// <summary>
        /// The monitor actors to which the client's request was sent, each with the name of the master that it watches. Some of these actors may have been
        /// replaced since.
        /// </summary>
        public Dictionary<IMailbox, string> Asked { get; } = [];

        public Dictionary<string, byte[]> Answers { get; } = new(StringComparer.Ordinal);
    }
}
