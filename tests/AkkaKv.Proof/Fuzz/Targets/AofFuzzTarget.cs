using System.Globalization;
using System.Text;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes the startup replay of append-only files, and the parsing of AOF manifests. Truncating a file at the end of its valid prefix must give a valid file
/// with the same keys.
/// </summary>
internal sealed class AofFuzzTarget : IFuzzTarget
{
    public const string TargetName = "aof";

    private readonly IDiskFile _file =
        SystemDisk.Instance.Open(Path.Combine(Path.GetTempPath(), $"akkakv-fuzz-aof-{Environment.ProcessId}"), FileMode.Create, FileAccess.ReadWrite,
            FileShare.None, FileOptions.DeleteOnClose);

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
    [
        "*1\r\n$5\r\nMULTI\r\n", "*1\r\n$4\r\nEXEC\r\n", "*2\r\n$6\r\nSELECT\r\n$1\r\n3\r\n", "#TS:1700000000\r\n", "*3\r\n", "$3\r\n", "$0\r\n\r\n",
        "$536870912\r\n", "*1048576\r\n", "\r\n", "\0\0\0\0",
        "*1\r\n$7\r\nDISCARD\r\n", "file a.1.base.rdb seq 1 type b\n", "file \"a b\" seq 2 type i\n", "startoffset 5",
    ];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        if (random.Next(8) == 0)
        {
            return Encoding.Latin1.GetBytes($"file appendonly.aof.{random.Next(5)}.base.rdb seq {random.Next(5)} type b\nfile "
                + $"appendonly.aof.{random.Next(5)}.incr.aof seq {random.Next(5)} type i\n");
        }

        var text = new StringBuilder();
        for (int commands = random.Next(1, 12); commands > 0; commands--)
        {
            Append(text, Command(random));
        }

        return Encoding.Latin1.GetBytes(text.ToString());
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        CheckManifest(input);
        if (Replay(input) is not { } whole)
        {
            return;
        }

        var cut = Replay(input.AsSpan(0, (int)whole.End));
        if (cut != whole)
        {
            throw new FuzzFindingException($"{whole} of {input.Length} bytes, and cut off there {cut?.ToString() ?? "refused"}");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private static string[] Command(Random random)
    {
        string key = $"k{random.Next(4)}", value = new('v', random.Next(20));
        return random.Next(14) switch
        {
            0 => ["MULTI"],
            1 => ["EXEC"],
            2 => ["SELECT", $"{random.Next(16)}"],
            3 => ["RPUSH", key, value, "x"],
            4 => ["HSET", key, "field", value],
            5 => ["ZADD", key, $"{random.Next()}", value],
            6 => ["XADD", key, $"{random.Next()}-1", "field", value],
            7 => ["DEL", key],
            8 => ["PEXPIREAT", key, "1900000000000"],
            9 => ["SADD", key, $"{random.Next(9)}", value],
            10 => Command(new StreamRecord { RouterRegistered = new() { Registration = 1 } }),
            11 => Command(Results(random)),
            _ => ["SET", key, value],
        };
    }

    private static string[] Command(StreamRecord record) => ["REPLCONF", "capa", Encoding.Latin1.GetString(StreamRecords.Encode(record).View[2])];

    private static StreamRecord Results(Random random)
    {
        var writer = new PackedResultsWriter();
        for (int entries = random.Next(1, 5); entries > 0; entries--)
        {
            ReadOnlySpan<byte> replies = random.Next(2) == 0 ? "\u0005+OK\r\n"u8 : "\u0004:1\r\n\0"u8;
            writer.Add(new LinkResultsRecord(random.Next(1, 3), random.Next(3), random.Next(200), random.Next(200), replies));
        }

        return writer.TakeRecord();
    }

    private static void Append(StringBuilder text, string[] command)
    {
        text.Append(CultureInfo.InvariantCulture, $"*{command.Length}\r\n");
        foreach (string argument in command)
        {
            text.Append(CultureInfo.InvariantCulture, $"${argument.Length}\r\n{argument}\r\n");
        }
    }

    private static void CheckManifest(byte[] input)
    {
        try
        {
            string text = AofManifest.Parse(input).ToText();
            if (text.Length > 0 && AofManifest.Parse(Encoding.UTF8.GetBytes(text)).ToText() != text)
            {
                throw new FuzzFindingException($"written and read again the manifest is another one:\n{text}");
            }
        }
        catch (AofFormatException)
        {
            // A rejected manifest is not a finding: most fuzz inputs are not valid AOF manifests.
        }
    }

    /// <summary>
    /// Replays the input as an append-only file. Returns the length of its valid prefix and the number of keys loaded, or null if the file is rejected as
    /// corrupt.
    /// </summary>
    private (long End, long Keys)? Replay(ReadOnlySpan<byte> input)
    {
        _file.SetLength(0);
        _file.Write(input, 0);
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        using var replay = new AofReplay(SystemClock.Instance, store, new ServerSettings());
        try
        {
            long end = replay.Run(_file, 0, input.Length);
            return (end, Enumerable.Range(0, store.DatabaseCount).Sum(index => store[index].Count));
        }
        catch (AofFormatException)
        {
            return null;
        }
    }
}
