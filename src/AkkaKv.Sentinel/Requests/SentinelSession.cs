using System.Text;
using AkkaKv.Cluster;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Sentinel.Requests;

/// <summary>What the caller must do after a sentinel's client session has handled a request.</summary>
public enum SentinelRequestOutcome
{
    /// <summary>The session has written the reply; nothing else is needed.</summary>
    Replied,

    /// <summary>The session has written the reply, and the connection must be closed after sending it.</summary>
    Close,

    /// <summary>The sentinel must handle the request: SENTINEL, INFO, ROLE, SHUTDOWN, PUBLISH, CLIENT LIST, CLIENT KILL. No reply is written yet.</summary>
    Forward,
}

/// <summary>One client of the sentinel's RESP port: its protocol version, name, user and subscriptions.</summary>
public sealed class SentinelSession
{
    private readonly LocalCommandAccessControl _access;
    private readonly ConnectionAuthenticationState _login;
    private readonly SentinelSubscriptions _subscriptions;

    /// <summary>Creates the session of a new client connection to the sentinel.</summary>
    /// <param name="id">The client id, shown by CLIENT ID and HELLO.</param>
    /// <param name="address">The client's address.</param>
    /// <param name="localAddress">The sentinel's address that the client connected to.</param>
    /// <param name="connectedAt">When the client connected, in monotonic milliseconds.</param>
    /// <param name="access">The ACL users of the sentinel's port.</param>
    /// <param name="output">The buffer that receives the client's replies and events.</param>
    public SentinelSession(long id, string address, string localAddress, long connectedAt, LocalCommandAccessControl access, OutputBuffer output)
    {
        Id = id;
        Address = address;
        LocalAddress = localAddress;
        ConnectedAt = connectedAt;
        LastRequestAt = connectedAt;
        _access = access;
        _login = access.Connect();
        Reply = new ReplyWriter(output);
        _subscriptions = new SentinelSubscriptions(Reply);
    }

    /// <summary>The client id, shown by CLIENT ID and HELLO.</summary>
    public long Id { get; }

    /// <summary>The socket's file descriptor.</summary>
    public long SocketNumber { get; init; }

    /// <summary>The client's address.</summary>
    public string Address { get; }

    /// <summary>The address that the client connected to.</summary>
    public string LocalAddress { get; }

    /// <summary>When the client connected, in monotonic milliseconds.</summary>
    public long ConnectedAt { get; }

    /// <summary>When the last request arrived, in monotonic milliseconds.</summary>
    public long LastRequestAt { get; private set; }

    /// <summary>The name of the client's last command, spelled as COMMAND lists it.</summary>
    public string LastCommand { get; private set; } = "NULL";

    /// <summary>The name that the client gave itself; empty for none.</summary>
    public string Name { get; private set; } = "";

    /// <summary>Where replies and events are written; bound to the connection's output.</summary>
    public ReplyWriter Reply { get; }

    /// <summary>Lets the client prove that it is a member, which may then send the <see cref="MemberRequests"/>. Null except on a machine.</summary>
    public MemberChallenge? Member { get; init; }

    /// <summary>Answers <see cref="OperatorRequest.OtherRouters"/>. Null except on a machine.</summary>
    public Func<HostPort[]>? ListOtherRouters { get; init; }

    /// <summary>Whether the client must log in before anything else.</summary>
    public bool MustLogIn => !_login.IsAuthenticated;

    /// <summary>Whether the client listens to events.</summary>
    public bool IsSubscribed => _subscriptions.IsAny;

    /// <inheritdoc cref="LocalCommandAccessControl.LogInByCertificate"/>
    public void LogInByCertificate(IReadOnlyList<string> names, long now) => _access.LogInByCertificate(_login, names, Describe(now), now);

    /// <summary>
    /// Executes a sentinel client's request if it concerns only the client's own connection. Otherwise the result tells the caller to pass the request to the
    /// sentinel.
    /// </summary>
    public SentinelRequestOutcome Execute(SentinelArguments request, long now)
    {
        LastRequestAt = now;
        // As in Redis 7.0, QUIT is not in the command table: it needs no login and is allowed while subscribed.
        if (request.Is(0, "quit"))
        {
            Reply.Ok();
            return SentinelRequestOutcome.Close;
        }
        var bytes = request.ToBytes();
        if (Member?.TryAnswer(bytes, Reply) == true || TryListOtherRouters(request))
        {
            return SentinelRequestOutcome.Replied;
        }
        if (SentinelPortCommandTable.Value.Find(bytes[0]) is null)
        {
            if (HttpRequestDetector.IsHttpLine(bytes[0]))
            {
                return SentinelRequestOutcome.Close;
            }

            Reply.Error(UnknownCommand(request));
            return SentinelRequestOutcome.Replied;
        }
        if (LocalCommandLookup.Find(SentinelPortCommandTable.Value, bytes, out var mistake) is not { } row)
        {
            Reply.Error(mistake);
            return SentinelRequestOutcome.Replied;
        }
        LastCommand = row.FullName;
        if (Member is { IsProved: true })
        {
            return ExecuteForMember(row, request, now);
        }
        if (!_login.IsAuthenticated && !row.Has(CommandFlags.NoAuth))
        {
            Reply.Error("NOAUTH Authentication required.");
            return SentinelRequestOutcome.Replied;
        }
        if (_access.Refusal(_login, row, bytes, Describe(now), now) is { } refusal)
        {
            Reply.Error(refusal);
            return SentinelRequestOutcome.Replied;
        }
        // RESP2 cannot distinguish messages from replies, so a subscribed client may only manage subscriptions and PING.
        if (IsSubscribed && Reply.RespVersion == 2
            && row.Name is not ("subscribe" or "psubscribe" or "unsubscribe" or "punsubscribe" or "ping"))
        {
            Reply.Error($"ERR Can't execute '{request[0].ToLowerInvariant()}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET "
                + "are allowed in this context");
            return SentinelRequestOutcome.Replied;
        }
        return Execute(row, request, now);
    }

    /// <summary>Sends an event to the client if it is subscribed to it. Returns whether anything was written.</summary>
    public bool Publish(string channel, string message) => _subscriptions.Publish(channel, message);

    /// <summary>Whether the connection may stay open after an ACL change.</summary>
    public bool MayStay => _access.MayStayConnected(_login, _subscriptions.Channels, _subscriptions.Patterns);

    /// <summary>The line of CLIENT LIST and CLIENT INFO.</summary>
    public string Describe(long now) =>
        $"id={Id} addr={Address} laddr={LocalAddress} fd={SocketNumber} name={Name} age={(now - ConnectedAt) / 1000} idle={(now - LastRequestAt) / 1000} "
        + $"flags={(IsSubscribed ? "P" : "N")} db=0 sub={_subscriptions.ChannelCount} psub={_subscriptions.PatternCount} ssub=0 multi=-1 "
        + $"cmd={LastCommand} user={User} redir=-1 resp={Reply.RespVersion}";

    /// <summary>The name of the logged-in user.</summary>
    public string User => _login.Name;

    /// <summary>This port has neither TLS nor the cluster's users, so a command that looks for a router could not log in here.</summary>
    private bool TryListOtherRouters(SentinelArguments request)
    {
        if (ListOtherRouters is null || request.Count != 3 || !request.Is(0, "client") || !request.Is(1, "routed") || !request.Is(2, "routers"))
        {
            return false;
        }

        var routers = ListOtherRouters();
        Reply.Array(routers.Length);
        Array.ForEach(routers, router => Reply.Bulk(router.ToString()));
        return true;
    }

    private SentinelRequestOutcome ExecuteForMember(CommandRow row, SentinelArguments request, long now)
    {
        if (MemberRequests.Has(request))
        {
            return Execute(row, request, now);
        }

        Reply.Error($"NOPERM this user has no permissions to run the '{row.FullName}' command");
        return SentinelRequestOutcome.Replied;
    }

    private SentinelRequestOutcome Execute(CommandRow row, SentinelArguments request, long now)
    {
        switch (row.Parent?.Name ?? row.Name)
        {
            case "ping":
                Ping(request);
                break;
            case "auth":
                Authenticate(request, now);
                break;
            case "hello":
                SayHello(request, now);
                break;
            case "acl":
                _access.Execute(_login, row, request.ToBytes(), now, Reply);
                break;
            case "client":
                return ExecuteClient(row, request, now);
            case "command":
                LocalCommandLookup.Describe(SentinelPortCommandTable.Value, row, request.ToBytes(), Reply);
                break;
            case "subscribe" or "psubscribe":
                _subscriptions.Subscribe(request.From(1), row.Name == "psubscribe");
                break;
            case "unsubscribe" or "punsubscribe":
                _subscriptions.Unsubscribe(request.From(1), row.Name == "punsubscribe");
                break;
            case "publish":
                // Redis Sentinels send each other hellos by PUBLISH on the hello channel.
                if (request[1] == RedisSentinelHello.Channel)
                {
                    return SentinelRequestOutcome.Forward;
                }

                Reply.Error("ERR Only HELLO messages are accepted by Sentinel instances.");
                break;
            case "shutdown" when ShutdownError(request) is { } mistake:
                Reply.Error(mistake);
                break;
            default:
                return SentinelRequestOutcome.Forward;
        }
        return SentinelRequestOutcome.Replied;
    }

    /// <summary>SHUTDOWN [NOSAVE | SAVE] [NOW] [FORCE] [ABORT]: a sentinel has nothing to save and ends at once, so there is never anything to abort.</summary>
    private static string? ShutdownError(SentinelArguments request)
    {
        var words = request.From(1).ToArray().Select(word => word.ToLowerInvariant()).ToHashSet();
        var isKnown = words.IsSubsetOf(["nosave", "save", "now", "force", "abort"]) && !(words.Contains("nosave") && words.Contains("save"));
        if (!isKnown || (words.Contains("abort") && words.Count > 1))
        {
            return "ERR syntax error";
        }

        return words.Contains("abort") ? "ERR No shutdown in progress." : null;
    }

    private void Ping(SentinelArguments request)
    {
        if (request.Count > 2)
        {
            Reply.Error("ERR wrong number of arguments for 'ping' command");
        }
        else if (IsSubscribed && Reply.RespVersion == 2)
        {
            Reply.Array(2);
            Reply.Bulk("pong");
            Reply.Bulk(request.Count == 2 ? request[1] : "");
        }
        else if (request.Count == 2)
        {
            Reply.Bulk(request[1]);
        }
        else
        {
            Reply.SimpleString("PONG"u8);
        }
    }

    private void Authenticate(SentinelArguments request, long now)
    {
        if (request.Count > 3)
        {
            Reply.Error("ERR syntax error");
        }
        else if (request.Count == 2 && _access.NeedsNoPassword)
        {
            Reply.Error("ERR AUTH <password> called without any password configured for the default user. "
                + "Are you sure your configuration is correct?");
        }
        else if (TryLogin(request, request.Count == 3 ? request[1] : "default", request[^1], now))
        {
            Reply.Ok();
        }
        else
        {
            Reply.Error("WRONGPASS invalid username-password pair or user is disabled.");
        }
    }

    private bool TryLogin(SentinelArguments request, string user, string password, long now) =>
        _access.TryLogIn(_login, request[0], user, password, Describe(now), now);

    /// <summary>HELLO [version [AUTH user password] [SETNAME name]]; the protocol and name change only if all options are valid.</summary>
    private void SayHello(SentinelArguments request, long now)
    {
        var version = Reply.RespVersion;
        if (request.Count > 1)
        {
            if (!request.TryNumber(1, out var asked))
            {
                Reply.Error("ERR Protocol version is not an integer or out of range");
                return;
            }
            if (asked is not (2 or 3))
            {
                Reply.Error("NOPROTO unsupported protocol version");
                return;
            }
            version = (int)asked;
        }
        string? name = null;
        for (var index = 2; index < request.Count;)
        {
            if (request.Is(index, "auth") && index + 2 < request.Count)
            {
                if (!TryLogin(request, request[index + 1], request[index + 2], now))
                {
                    Reply.Error("WRONGPASS invalid username-password pair or user is disabled.");
                    return;
                }
                index += 3;
            }
            else if (request.Is(index, "setname") && index + 1 < request.Count)
            {
                name = request[index + 1];
                index += 2;
            }
            else
            {
                Reply.Error($"ERR Syntax error in HELLO option '{request[index]}'");
                return;
            }
        }
        if (!_login.IsAuthenticated)
        {
            Reply.Error("NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> "
                + "option can be used to authenticate the client and select the RESP protocol version at the same time");
            return;
        }
        if (name is not null && !TrySetName(name))
        {
            return;
        }

        Reply.RespVersion = version;
        Reply.Map(_access.Zone.Length == 0 ? 6 : 7);
        Reply.Field("server"u8, "redis");
        Reply.Field("version"u8, _access.RedisVersion.Number());
        Reply.Field("proto"u8, version);
        Reply.Field("id"u8, Id);
        Reply.Field("mode"u8, "sentinel");
        Reply.Bulk("modules");
        Reply.Array(0);
        if (_access.Zone.Length == 0)
        {
            return;
        }

        Reply.Field("availability_zone"u8, _access.Zone);
    }

    private SentinelRequestOutcome ExecuteClient(CommandRow row, SentinelArguments request, long now)
    {
        switch (row.Name)
        {
            case "id":
                Reply.Integer(Id);
                break;
            case "getname" when Name.Length == 0:
                Reply.NullBulk();
                break;
            case "getname":
                Reply.Bulk(Name);
                break;
            case "setname":
                if (TrySetName(request[2]))
                {
                    Reply.Ok();
                }

                break;
            case "setinfo":
                // CLIENT SETINFO exists since Redis 7.2. Current client libraries always send it; the values are ignored.
                Reply.Ok();
                break;
            case "info":
                Reply.Bulk(Describe(now) + "\n");
                break;
            case "no-evict" when request.Is(2, "on") || request.Is(2, "off"):
                // CLIENT NO-EVICT is accepted but has no effect, because a sentinel never evicts clients.
                Reply.Ok();
                break;
            case "no-evict":
                Reply.Error("ERR syntax error");
                break;
            case "getredir":
                // A sentinel has no keys, so client tracking is always off.
                Reply.Integer(-1);
                break;
            case "trackinginfo":
                Reply.Map(3);
                Reply.Bulk("flags");
                Reply.Set(1);
                Reply.Bulk("off");
                Reply.Bulk("redirect");
                Reply.Integer(-1);
                Reply.Bulk("prefixes");
                Reply.Array(0);
                break;
            case "help":
                LocalCommandLookup.Help(row, Reply);
                break;
            default:
                return SentinelRequestOutcome.Forward;
        }
        return SentinelRequestOutcome.Replied;
    }

    private bool TrySetName(string name)
    {
        if (name.Any(character => character is < '!' or > '~'))
        {
            Reply.Error("ERR Client names cannot contain spaces, newlines or special characters.");
            return false;
        }
        Name = name;
        return true;
    }

    /// <summary>Redis's error text for an unknown command, with the arguments truncated as in Redis.</summary>
    private static string UnknownCommand(SentinelArguments request)
    {
        const int ShownMax = 128;
        var arguments = new StringBuilder();
        foreach (var argument in request.From(1))
        {
            if (arguments.Length >= ShownMax)
            {
                break;
            }

            var room = ShownMax - arguments.Length;
            arguments.Append('\'').Append(argument.Length > room ? argument[..room] : argument).Append("' ");
        }
        var name = request[0].Length > ShownMax ? request[0][..ShownMax] : request[0];
        return $"ERR unknown command '{name}', with args beginning with: {arguments}";
    }
}
