namespace AkkaKv.Routing;

/// <summary>What a client believes to belong to its connection, or to its server; <see cref="ClientStates"/> says of each what becomes of it when the master changes.</summary>
public enum ClientState
{
    Login,
    Protocol,
    Database,
    Name,
    Library,
    NoEvict,
    NoTouch,
    Notices,
    ReplyMode,
    Channels,
    Patterns,
    ShardChannels,
    OpenTransaction,
    WatchedKeys,
    WaitingCommand,
    VouchedWrites,
    ClientId,
    Tracking,
    Monitor,
    LoadedScripts,
    Functions,
    Cursors,
    OperatorSettings,
}

/// <summary>What becomes of a piece of a client's state when the master changes. There is nothing else: a client that goes on must find all that it relies on.</summary>
public enum AtMasterChange
{
    /// <summary>The router brings it to the next master, which must accept it: else the client's connection ends.</summary>
    IsCarriedOver,

    /// <summary>Every node of the shard has it.</summary>
    IsOnEveryNode,

    /// <summary>Only the former master knew it: the client's connection ends at once, so that its library sets everything up anew.</summary>
    ConnectionEnds,
}

/// <summary>A row of <see cref="ClientStates"/>.</summary>
/// <param name="State">The piece.</param>
/// <param name="Fate">What becomes of it.</param>
/// <param name="How">How that comes about.</param>
/// <param name="Examples">Requests, in words, by which a client gets such state.</param>
public sealed record ClientStateRow(ClientState State, AtMasterChange Fate, string How, params string[] Examples)
{
    /// <summary>The requests after which a client has it, as the router tells them apart.</summary>
    internal RequestKind[] SetBy { get; init; } = [];
}

/// <summary>The list of a client's state. Router and nodes follow it, and a test walks through it.</summary>
public static class ClientStates
{
    /// <summary>Every piece, once.</summary>
    public static IReadOnlyList<ClientStateRow> All { get; } =
    [
        new(ClientState.Login, AtMasterChange.IsCarriedOver, "the last accepted AUTH is sent again before anything else", "AUTH app pw", "HELLO 3 AUTH app pw"),
        new(ClientState.Protocol, AtMasterChange.IsCarriedOver, "HELLO is sent again", "HELLO 3"),
        new(ClientState.Database, AtMasterChange.IsCarriedOver, "SELECT is sent again", "SELECT 5"),
        new(ClientState.Name, AtMasterChange.IsCarriedOver, "CLIENT SETNAME is sent again", "CLIENT SETNAME worker"),
        new(ClientState.Library, AtMasterChange.IsCarriedOver, "CLIENT SETINFO is sent again", "CLIENT SETINFO lib-name x", "CLIENT SETINFO lib-ver 1"),
        new(ClientState.NoEvict, AtMasterChange.IsCarriedOver, "CLIENT NO-EVICT is sent again", "CLIENT NO-EVICT ON"),
        new(ClientState.NoTouch, AtMasterChange.IsCarriedOver, "CLIENT NO-TOUCH is sent again", "CLIENT NO-TOUCH ON"),
        new(ClientState.Notices, AtMasterChange.IsCarriedOver, "the router itself tells its clients when their master changes", "CLIENT MAINT_NOTIFICATIONS ON"),
        new(ClientState.ReplyMode, AtMasterChange.IsCarriedOver, "the router itself leaves replies out", "CLIENT REPLY OFF"),
        new(ClientState.Channels, AtMasterChange.IsCarriedOver, "SUBSCRIBE is sent again", "SUBSCRIBE news"),
        new(ClientState.Patterns, AtMasterChange.IsCarriedOver, "PSUBSCRIBE is sent again", "PSUBSCRIBE n*"),
        new(ClientState.ShardChannels, AtMasterChange.IsCarriedOver, "SSUBSCRIBE is sent again", "SSUBSCRIBE news"),
        new(ClientState.OpenTransaction, AtMasterChange.IsCarriedOver, "nothing of it is executed before EXEC, so it is begun again and queued again", "MULTI"),
        new(ClientState.WatchedKeys, AtMasterChange.IsCarriedOver, "the transaction behind WATCH fails as if a watched key had changed", "WATCH a"),
        new(ClientState.WaitingCommand, AtMasterChange.IsCarriedOver, "asked again for what is left of its time, if it is certain that nothing was taken; else the connection ends", "BLPOP q 15"),
        new(ClientState.VouchedWrites, AtMasterChange.IsCarriedOver, "the router knows that an earlier master had them, and says so to the next WAIT"),
        new(ClientState.ClientId, AtMasterChange.IsCarriedOver, "the router gives its clients their numbers (CLIENT ROUTED); where the master knows no such thing, the connection of a client that asked ends", "CLIENT ID"),
        new(ClientState.Tracking, AtMasterChange.ConnectionEnds, "only the master knows what the client has read", "CLIENT TRACKING ON") { SetBy = [RequestKind.Track] },
        new(ClientState.Monitor, AtMasterChange.ConnectionEnds, "a stream has no place from which it could go on", "MONITOR") { SetBy = [RequestKind.Stream] },
        new(ClientState.LoadedScripts, AtMasterChange.IsOnEveryNode, "a master tells its replicas all scripts before it gives its role away; where it did not, or is no AkkaKv, the connection ends, at which libraries forget what they have loaded", "SCRIPT LOAD return", "EVALSHA sha 0", "EVAL return 0"),
        new(ClientState.Functions, AtMasterChange.IsOnEveryNode, "libraries of functions are data and replicated as such", "FUNCTION LOAD code"),
        new(ClientState.Cursors, AtMasterChange.IsOnEveryNode, "the nodes of a shard share the seed of their hashes", "SCAN 17"),
        new(ClientState.OperatorSettings, AtMasterChange.IsOnEveryNode, "what CONFIG SET and ACL change through a router is replicated", "CONFIG SET hz 10", "ACL SETUSER app on"),
    ];

    private static readonly bool[] EndingKinds = FindEndingKinds();

    /// <summary>Whether a client that had such a request accepted is to be disconnected when its master changes.</summary>
    internal static bool EndsConnection(RequestKind kind) => EndingKinds[(int)kind];

    private static bool[] FindEndingKinds()
    {
        var ending = new bool[Enum.GetValues<RequestKind>().Length];
        foreach (var row in All)
        {
            foreach (var kind in row.SetBy)
                ending[(int)kind] |= row.Fate == AtMasterChange.ConnectionEnds;
        }
        return ending;
    }
}
