namespace AkkaKv.Engine.Sessions;

/// <summary>The classes of connections that INFO counts. A connection may be in several.</summary>
[Flags]
internal enum SessionClasses : byte
{
    None = 0,

    /// <summary>Neither a replica nor the master.</summary>
    Normal = 1,

    /// <summary>A normal connection that a router's client sees too; see <see cref="RouterReconnectHistory.IsListedFor"/>.</summary>
    ListedForRouters = 2,

    Replica = 4,
    Subscribed = 8,
    Watching = 16,
}

/// <summary>Counts the open connections by class as they change, so that INFO visits none of them.</summary>
internal sealed class SessionCensus
{
    private readonly HashSet<ClientSession> _replicas = [];

    public int Normal { get; private set; }

    public int ListedForRouters { get; private set; }

    /// <summary>The sessions that subscribe to a channel or pattern.</summary>
    public HashSet<ClientSession> Subscribers { get; } = [];

    public int Watching { get; private set; }

    public IReadOnlyCollection<ClientSession> Replicas => _replicas;

    public void Add(ClientSession session)
    {
        session.Census = this;
        Update(session);
    }

    public void Remove(ClientSession session)
    {
        session.Census = null;
        Count(session, SessionClasses.None);
    }

    /// <summary>Call it after any change that may affect a connection's classes.</summary>
    public void Update(ClientSession session) => Count(session, ClassesOf(session));

    private static SessionClasses ClassesOf(ClientSession session)
    {
        SessionClasses byKind = session switch
        {
            { Kind: SessionKind.Normal, IsMember: false, Router: null or { Role: RouterConnectionRole.Home } } =>
                SessionClasses.Normal | SessionClasses.ListedForRouters,
            { Kind: SessionKind.Normal } => SessionClasses.Normal,
            { Kind: SessionKind.Replica } => SessionClasses.Replica,
            _ => SessionClasses.None,
        };
        return byKind | (session.IsSubscribed ? SessionClasses.Subscribed : 0) | (session.Watched.Count > 0 ? SessionClasses.Watching : 0);
    }

    private void Count(ClientSession session, SessionClasses now)
    {
        SessionClasses before = session.CountedAs;
        if (now == before)
        {
            return;
        }

        session.CountedAs = now;
        Normal += Change(SessionClasses.Normal);
        ListedForRouters += Change(SessionClasses.ListedForRouters);
        Watching += Change(SessionClasses.Watching);
        Track(_replicas, SessionClasses.Replica);
        Track(Subscribers, SessionClasses.Subscribed);

        void Track(HashSet<ClientSession> members, SessionClasses counted)
        {
            if (Change(counted) is not 0 and var change)
            {
                _ = change > 0 ? members.Add(session) : members.Remove(session);
            }
        }

        int Change(SessionClasses counted) => ((now & counted) != 0 ? 1 : 0) - ((before & counted) != 0 ? 1 : 0);
    }
}
