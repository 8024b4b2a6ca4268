using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads;

/// <summary>
/// A simulated client library that finds a server and reports each request's outcome. It retries only after a MOVED reply. It keeps a connection as long as the
/// server answers, so a direct client stays connected to a replaced master.
/// </summary>
internal sealed class SimulatedRedisClient
{
    private const int RedirectsMax = 2;
    private const int MasterSearchMax = 4;

    private static readonly string[] ReasonsToLeave = ["READONLY ", "MASTERDOWN ", "CLUSTERDOWN ", "LOADING "];

    private readonly WorkloadContext _context;
    private readonly SimulationRandom _random;
    private readonly string _name;
    private readonly bool _isDirect;
    private readonly long _timeoutMs;
    private (string Host, int Port)? _movedTo;

    public SimulatedRedisClient(WorkloadContext context, SimulationRandom random, string role, bool needsRouter = false)
    {
        (_context, _random, _name) = (context, random, $"{role}-{context.NextNumber()}");
        _isDirect = !needsRouter && random.Chance(context.Options.DirectShare);
        _timeoutMs = random.Between(context.Options.TimeoutMaxMs / 5, context.Options.TimeoutMaxMs);
    }

    /// <summary>The connection of the last request; null if the client has dropped it.</summary>
    public SimulatedRespClient? Link { get; private set; }

    /// <summary>Whether the simulated client's connection is still open, so that its next request reuses it.</summary>
    public bool IsConnected => Link is { IsOpen: true };

    /// <summary>Extra time added to the client's timeout, for requests that block or have long replies.</summary>
    public long ExtraTimeoutMs { get; init; }

    public void Send(WorkloadRequest request, Action<RequestResult> done) => Send([request], answers => done(answers[0]));

    /// <summary>Sends a pipeline of requests. The caller may send the next pipeline once this one has completed.</summary>
    public void Send(IReadOnlyList<WorkloadRequest> requests, Action<RequestResult[]> done) =>
        Connect(MasterSearchMax, link => Send(link, requests, RedirectsMax, done));

    public void Disconnect()
    {
        Link?.Close();
        Link = null;
    }

    /// <summary>Finds a server and passes the connection to a callback; null if no master was found.</summary>
    private void Connect(int attempts, Action<SimulatedRespClient?> then)
    {
        if (IsConnected)
        {
            then(Link);
            return;
        }
        var addresses = _isDirect && _context.Target.DataNodes() is { Count: > 0 } nodes ? nodes : _context.Target.Routers;
        var link = Link = _context.NewLink(_movedTo ?? addresses[(int)_random.Between(0, addresses.Count - 1)]);
        _movedTo = null;

        // In an unsharded cluster a replica answers reads, possibly with stale data. So check the server's role, as Sentinel-aware clients do.
        var (asksForRole, database) = (_isDirect && !_context.Target.HasShards, _context.Options.Database);
        string[][] greeting = [.. asksForRole ? [["ROLE"]] : (string[][])[], .. database != 0 ? [["SELECT", $"{database}"]] : (string[][])[]];
        if (greeting.Length == 0)
        {
            then(link);
            return;
        }

        link.Send(greeting, Math.Min(_timeoutMs, 1000), (replies, _) =>
        {
            if (replies[^1] is not { IsError: false } || (asksForRole && replies[0] is not { Items: [{ Text: "master" }, ..] }))
            {
                Disconnect();
            }

            if (IsConnected || attempts > 1)
            {
                Connect(attempts - 1, then);
            }
            else
            {
                then(null);
            }
        });
    }

    private void Send(SimulatedRespClient? link, IReadOnlyList<WorkloadRequest> requests, int redirects, Action<RequestResult[]> done)
    {
        var sentMs = _context.Queue.NowMs;
        if (link is null)
        {
            done([.. requests.Select(request => new RequestResult(request, RequestOutcome.Refused, null, "no master", sentMs, sentMs))]);
            return;
        }
        if (_context.Trace.IsDetailed)
        {
            _context.Trace.Note(_name, $"sends to {link}: {string.Join(" | ", requests)}");
        }

        link.Send([.. requests.SelectMany(request => request.Commands)], _timeoutMs + ExtraTimeoutMs, (replies, wasSent) =>
        {
            var answers = Judge(requests, replies, wasSent, link.ToString(), sentMs);
            var isMoved = _isDirect && FollowErrors(replies);
            if (isMoved && redirects > 0 && answers.All(answer => answer is { Outcome: RequestOutcome.Refused, Request.FollowsWatch: false }))
            {
                Connect(MasterSearchMax, next => Send(next, requests, redirects - 1, done));
            }
            else
            {
                done(answers);
            }
        });
    }

    private RequestResult[] Judge(IReadOnlyList<WorkloadRequest> requests, RespValue?[] replies, bool wasSent, string server, long sentMs)
    {
        var answers = new RequestResult[requests.Count];
        for (int index = 0, position = 0; index < answers.Length; position += requests[index++].Commands.Length)
        {
            var own = replies[position..(position + requests[index].Commands.Length)];
            var outcome = wasSent ? ReplyClassifier.Judge(requests[index], own, _isDirect) : RequestOutcome.Refused;
            answers[index] = new RequestResult(requests[index], outcome, own[^1], server, sentMs, _context.Queue.NowMs);
            _context.Count(answers[index]);
            if (_context.Trace.IsDetailed)
            {
                _context.Trace.Note(_name, answers[index].ToString());
            }
        }
        return answers;
    }

    /// <summary>Disconnects from a data node that cannot serve. Returns true if the node redirected to another.</summary>
    private bool FollowErrors(RespValue?[] replies)
    {
        if (replies.FirstOrDefault(reply => ReplyClassifier.IsError(reply, "MOVED ")) is { } moved)
        {
            var address = moved.Text.Split(' ')[2];
            var colon = address.LastIndexOf(':');
            Disconnect();
            _movedTo = (address[..colon], int.Parse(address[(colon + 1)..], CultureInfo.InvariantCulture));
            return true;
        }
        if (replies.Any(reply => ReasonsToLeave.Any(reason => ReplyClassifier.IsError(reply, reason))))
        {
            Disconnect();
        }

        return false;
    }
}
