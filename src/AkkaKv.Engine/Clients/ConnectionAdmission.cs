using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Clients;

/// <summary>Applies <c>maxclients</c>, and keeps further places for replicas, sentinels, slot moves and the routers' own connections.</summary>
/// <remarks>
/// They use the clients' port, so a connection beyond the limit is accepted as a candidate, which may only log in and introduce itself. Routers can take half
/// of the reserve, and the others another quarter. The rest is for candidates, and for connections that are opening or closing.
/// </remarks>
public sealed class ConnectionAdmission(IServerControl server, ServerSettings settings, ServerStatistics statistics)
{
    private const long CandidateMaxMs = 2_000;
    private const int CandidateRequestsMax = 8;

    private readonly List<Candidate> _candidates = [];
    private int _clients;
    private int _reserved;

    private static ReadOnlySpan<byte> Full => "ERR max number of clients reached"u8;

    private int Reserve => settings.ReservedConnections;

    private long MonotonicMs => server.TimestampNanoseconds / 1_000_000;

    /// <summary>Gives a new connection its place.</summary>
    /// <param name="session">The connection's session.</param>
    /// <param name="isCrowded">Whether <c>maxclients</c> sockets were open. During a long script, sessions outlive their sockets.</param>
    public void Admit(ClientSession session, bool isCrowded)
    {
        if (session.IsUnopenedChannel)
        {
            session.Place = isCrowded ? ConnectionPlace.LateChannel : ConnectionPlace.None;
            return;
        }

        if (!isCrowded || _clients < settings.MaxClients)
        {
            session.Place = ConnectionPlace.Client;
            _clients++;
            return;
        }

        // The oldest candidate makes room, so that silent clients cannot keep a replica out.
        if (_candidates.Count >= Reserve / 8)
        {
            Expel(_candidates[0]);
        }

        session.Place = ConnectionPlace.Candidate;
        _candidates.Add(new Candidate(session, MonotonicMs + CandidateMaxMs));
    }

    /// <summary>
    /// Counts a router's client at its home shard, or refuses it. Its channels to other shards take no place: they need no socket, and the router's own limit
    /// bounds their number.
    /// </summary>
    internal bool TryAdmitChannel(ClientSession session)
    {
        if (session.Place == ConnectionPlace.LateChannel && _clients >= settings.MaxClients)
        {
            Refuse(session);
            return false;
        }

        session.Place = ConnectionPlace.Client;
        _clients++;
        return true;
    }

    /// <summary>Moves a replica, a sentinel, a slot move's link or a router's own connection to a reserved place, if one is free.</summary>
    internal void Recognize(ClientSession session)
    {
        if (session.Place is ConnectionPlace.Client or ConnectionPlace.Candidate && _reserved < (session.IsRouted ? Reserve / 2 : Reserve * 3 / 4))
        {
            Release(session);
            session.Place = ConnectionPlace.Reserved;
            _reserved++;
        }
    }

    /// <summary>Refuses a candidate's request, or returns null if the request may run.</summary>
    internal ExecutionResult? Screen(ClientSession session, in RequestArguments request)
    {
        Candidate candidate = CandidateOf(session);
        candidate.IsTold = false;
        if (++candidate.Requests <= CandidateRequestsMax && IsIntroduction(session, request))
        {
            return null;
        }

        // A replica begins with PING, and goes on despite this error.
        if (candidate.Requests == 1 && Is(request, 0, "PING"u8))
        {
            candidate.IsTold = true;
            session.Reply.Error(Full);
            return ExecutionResult.Continue;
        }

        Refuse(session);
        return ExecutionResult.Close;
    }

    /// <summary>Answers a candidate's running request with the error, after which its connection ends.</summary>
    internal void Refuse(ClientSession session)
    {
        session.Reply.Error(Full);
        Reject(session);
    }

    internal void Cron()
    {
        while (_candidates is [var oldest, ..] && MonotonicMs >= oldest.UntilMs)
        {
            Expel(oldest);
        }
    }

    internal void Release(ClientSession session)
    {
        _clients -= session.Place == ConnectionPlace.Client ? 1 : 0;
        _reserved -= session.Place == ConnectionPlace.Reserved ? 1 : 0;
        if (session.Place == ConnectionPlace.Candidate)
        {
            _candidates.Remove(CandidateOf(session));
        }

        session.Place = ConnectionPlace.None;
    }

    /// <summary>A router that does not begin with CHALLENGE understands a refusal only as the reply to its first request.</summary>
    private static bool IsIntroduction(ClientSession session, in RequestArguments request) => Is(request, 0, "CLIENT"u8) && request.Count > 2
        ? (Is(request, 1, "SETNAME"u8) && request[2].StartsWith("sentinel-"u8))
            || (Is(request, 1, "ROUTED"u8) && (session.RouterChallenge is not null || Is(request, 2, "CHALLENGE"u8)))
        : Is(request, 0, "AUTH"u8) || Is(request, 0, "REPLCONF"u8) || IsOfSlotMove(request);

    /// <summary>A source opens its link with IMPORTSLOTS. A target's calls to the source are so short that they need no place.</summary>
    private static bool IsOfSlotMove(in RequestArguments request) => Is(request, 0, "CLUSTER"u8) && request.Count > 2
        && (Is(request, 1, "IMPORTSLOTS"u8) || Is(request, 1, "EXPORTSLOTS"u8) || Is(request, 1, "MIGRATION"u8));

    private static bool Is(in RequestArguments request, int index, ReadOnlySpan<byte> word) => Ascii.EqualsIgnoreCase(request[index], word);

    private Candidate CandidateOf(ClientSession session) => _candidates.Find(candidate => candidate.Session == session)!;

    private void Expel(Candidate candidate)
    {
        if (!candidate.IsTold)
        {
            candidate.Session.Reply.Error(Full);
        }

        Reject(candidate.Session);
        candidate.Session.Host.Refuse();
    }

    private void Reject(ClientSession session)
    {
        statistics.ConnectionsRejected++;
        session.IsClosing = true;
        Release(session);
    }

    private sealed class Candidate(ClientSession session, long untilMs)
    {
        public ClientSession Session => session;

        public long UntilMs => untilMs;

        public int Requests { get; set; }

        /// <summary>Whether the last reply was the error already.</summary>
        public bool IsTold { get; set; }
    }
}
