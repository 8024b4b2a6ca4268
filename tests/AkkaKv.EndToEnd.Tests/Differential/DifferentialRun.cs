using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>
/// Runs the same commands on a real Redis and on our engine, both initially empty, and reports the first difference. Requests are sent in batches, which both
/// sides execute concurrently.
/// </summary>
internal sealed class DifferentialRun : IDisposable
{
    /// <summary>Marks where the key goes in a command that the test uses to read a value, if the key is not the command's first argument.</summary>
    public const string KeyPlaceholder = "~key~";

    private const int PipelineMax = 200;
    private const int DatabasesUsed = 4;

    private readonly ReferenceRedisServer _redis;
    private readonly string[][] _readers;
    private readonly DifferentialTestCommand _hello;
    private readonly RawConnection _control;
    private readonly ReplicationTap _tap;
    private readonly OutputBuffer _encoded = new();
    private int _run;

    /// <param name="redis">The real Redis server to compare with.</param>
    /// <param name="respVersion">The RESP version, 2 or 3.</param>
    /// <param name="readers">Commands that each read a key's whole value. At the end of the test, each is run on every key, whatever the key's type.</param>
    public DifferentialRun(ReferenceRedisServer redis, int respVersion, params string[][] readers)
    {
        _redis = redis;
        _readers = readers;
        _hello = DifferentialTestCommand.Of("HELLO", $"{respVersion}");
        _control = redis.Connect();
        _tap = new ReplicationTap(redis);
    }

    /// <summary>Describes the first difference in replies, propagated commands or final data; null if there is none.</summary>
    public string? Difference(IReadOnlyList<CommandOrTransaction> steps)
    {
        string end = $"~end of run {++_run}~";
        _control.Execute([DifferentialTestCommand.Of("FLUSHALL")]);

        // Write the start marker in a database that the generated commands never select, so that Redis emits a SELECT before this run's first replicated
        // command.
        _tap.Skip(_control, database: 15, $"~begin of run {_run}~");
        using RawConnection connection = _redis.Connect();
        using EngineUnderTest engine = new(_redis.Peer.Version);
        connection.Execute([_hello]);
        engine.Execute(_hello);
        List<DifferentialTestCommand> requests = [.. steps.SelectMany(step => step.Requests)];
        string? difference = ReplyDifference(connection, engine, requests) ?? DataDifference(connection, engine);

        // End any open transaction first, because Redis would only queue the commands in it and replicate none of them.
        connection.Execute([DifferentialTestCommand.Of("DISCARD")]);
        List<DifferentialTestCommand> stream = _tap.ReadUntil(_control, end);
        return difference ?? (_redis.Peer == ReferenceServer.Redis70
            ? PropagatedCommands.Difference(PortableCommandRewriter.Of(stream), engine.Propagated())
            : ReplayDifference(engine, stream, "the peer's") ?? ReplayDifference(engine, engine.Propagated(), "our"));
    }

    public void Dispose()
    {
        _tap.Dispose();
        _control.Dispose();
    }

    /// <summary>
    /// Compares replication streams by replaying them on an empty engine, because AkkaKv propagates older command forms than Redis 8 and Valkey do.
    /// </summary>
    private string? ReplayDifference(EngineUnderTest engine, List<DifferentialTestCommand> stream, string whose)
    {
        using EngineUnderTest replica = new(_redis.Peer.Version);
        foreach (DifferentialTestCommand command in stream)
        {
            if (replica.Execute(command) is [(byte)'-', ..] error)
            {
                return $"{command} of {whose} replication stream fails: {Encoding.Latin1.GetString(error)}";
            }
        }

        DifferentialTestCommand digest = DifferentialTestCommand.Of("DEBUG", "DIGEST");
        return replica.Execute(digest).AsSpan().SequenceEqual(engine.Execute(digest))
            ? null
            : $"{whose} replication stream gives other data. It ends with:\n    {string.Join("\n    ", stream.TakeLast(8))}";
    }

    /// <summary>
    /// Compares the final data of both servers by reading every key of every database, and then DEBUG DIGEST. Returns the first difference, or null.
    /// </summary>
    private string? DataDifference(RawConnection connection, EngineUnderTest engine)
    {
        if (ReplyDifference(connection, engine, [DifferentialTestCommand.Of("DISCARD")]) is { } open)
        {
            return open;
        }

        List<DifferentialTestCommand> requests = [];
        for (int database = 0; database < DatabasesUsed; database++)
        {
            DifferentialTestCommand select = DifferentialTestCommand.Of("SELECT", $"{database}");
            engine.Execute(select);
            requests.Add(select);
            requests.Add(DifferentialTestCommand.Of("KEYS", "*"));
            foreach (byte[] key in engine.Keys())
            {
                requests.AddRange(_readers.Select(reader => With(reader, key)));
                requests.Add(new DifferentialTestCommand([.. DifferentialTestCommand.Of("PEXPIRETIME").Arguments, key]));
                requests.Add(new DifferentialTestCommand([.. DifferentialTestCommand.Of("OBJECT", "ENCODING").Arguments, key]));
            }
        }

        requests.Add(DifferentialTestCommand.Of("DEBUG", "DIGEST"));
        return ReplyDifference(connection, engine, requests);
    }

    private static DifferentialTestCommand With(string[] reader, byte[] key)
    {
        byte[][] arguments = DifferentialTestCommand.Of(reader).Arguments;
        int position = Array.IndexOf(reader, KeyPlaceholder);
        return new DifferentialTestCommand(
            position < 0 ? [arguments[0], key, .. arguments.Skip(1)] : [.. arguments.Take(position), key, .. arguments.Skip(position + 1)]);
    }

    private string? ReplyDifference(RawConnection connection, EngineUnderTest engine, List<DifferentialTestCommand> requests)
    {
        for (int first = 0; first < requests.Count; first += PipelineMax)
        {
            int count = Math.Min(PipelineMax, requests.Count - first);
            for (int i = 0; i < count; i++)
            {
                requests[first + i].WriteTo(_encoded);
            }

            byte[] bytes = _encoded.ToArray();
            _encoded.Clear();
            connection.Send(bytes);
            engine.ExecuteAll(bytes);
            string? difference = null;
            for (int i = 0; i < count; i++)
            {
                ReadOnlySpan<byte> expected = connection.ReadReplyInPlace();
                if (difference is null && !expected.SequenceEqual(engine.ReplyOf(i))
                    && !ReplyComparison.Same(requests[first + i], expected.ToArray(), engine.ReplyOf(i).ToArray())
                    && !DiffersByLayout(requests[first + i], expected, engine.ReplyOf(i)))
                {
                    difference = Describe(first + i, requests[first + i], expected.ToArray(), engine.ReplyOf(i).ToArray());
                }
            }

            if (difference is not null)
            {
                return difference;
            }
        }

        return null;
    }

    /// <summary>
    /// Whether two replies differ only by a value's encoding. In Redis 8 and Valkey a string's encoding depends on its earlier keys, and that of a list near
    /// the size limit on how its nodes were split. <see cref="EncodingDifferentialTests"/> compares the cases with exact rules.
    /// </summary>
    private bool DiffersByLayout(DifferentialTestCommand request, ReadOnlySpan<byte> expected, ReadOnlySpan<byte> actual)
    {
        if (_redis.Peer == ReferenceServer.Redis70 || request.Name != "OBJECT")
        {
            return false;
        }

        string[] both = [.. ((string[])[Encoding.Latin1.GetString(expected), Encoding.Latin1.GetString(actual)]).Order(StringComparer.Ordinal)];
        return both is ["$3\r\nraw\r\n", "$6\r\nembstr\r\n"] or ["$8\r\nlistpack\r\n", "$9\r\nquicklist\r\n"];
    }

    private static string Describe(int number, DifferentialTestCommand request, byte[] expected, byte[] actual) =>
        $"reply to command {number}: {request}\n  redis-server: {Show(expected, actual)}\n  akkakv:       {Show(actual, expected)}";

    /// <summary>Formats a reply, or for a long one the bytes around the first difference.</summary>
    private static string Show(byte[] reply, byte[] other)
    {
        int first = Math.Max(0, reply.AsSpan().CommonPrefixLength(other) - 200);
        return (first > 0 ? "… " : "") + Encoding.Latin1.GetString(reply.AsSpan(first, Math.Min(400, reply.Length - first)))
            .Replace("\r\n", "\\r\\n", StringComparison.Ordinal);
    }
}
