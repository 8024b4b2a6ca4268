using System.Text;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using static AkkaKv.Engine.CrossShard.Plans.ClientCommand;

namespace AkkaKv.Engine.CrossShard.Scouts;

/// <summary>The commands that get a scout the reply to one call.</summary>
/// <param name="Call">The call, whose keys are on one shard.</param>
/// <param name="Probes">The writes on which it depends, the call itself, and then any reads of <see cref="ScoutWrites"/>.</param>
/// <param name="CallIndex">The call's place among those.</param>
/// <param name="Keys">The keys of all of them.</param>
internal sealed record ScoutQuestion(ClientCommand Call, List<PartCommand> Probes, int CallIndex, List<byte[]> Keys)
{
    public string Shard => Call.Keys[0].Shard;
}

/// <summary>The writes of a scout. No store keeps them, so each call is preceded by the earlier writes to its keys.</summary>
/// <remarks>A counter would need ever more of them. So many writes to a small value are replaced by one RESTORE.</remarks>
internal sealed class ScoutWrites
{
    private const int RepeatedWritesMax = 16;
    private const long ValueBytesMax = 1024 * 1024;

    private readonly Dictionary<(int Database, string Name), Write> _lastByKey = [];

    /// <summary>The memory of the values that have had many writes.</summary>
    private readonly Dictionary<(int Database, string Name), long> _bytesByKey = [];
    private int _count;

    /// <summary>About the memory of the values that stand for writes.</summary>
    public long ValueBytes { get; private set; }

    public void Add(ClientCommand call)
    {
        var write = new Write(++_count, ToProbe(call, call.Words), call.Keys, [.. LastWritesOf(call)]);
        call.Keys.ForEach(key => _lastByKey[IdOf(call, key)] = write);
    }

    /// <summary>Returns null if the call keeps depending on many writes to a large value.</summary>
    public ScoutQuestion? Ask(ClientCommand call)
    {
        List<Write> writes = WritesBefore(call);
        List<PartCommand> probes = [.. writes.Select(write => write.Probe), ToProbe(call, call.Words)];
        if (writes.Count >= RepeatedWritesMax)
        {
            if (call.Keys.Exists(key => _bytesByKey.GetValueOrDefault(IdOf(call, key)) > ValueBytesMax))
            {
                return null;
            }

            // The first time only asks for the sizes, so that no large value is dumped.
            bool areSmall = call.Keys.TrueForAll(key => _bytesByKey.ContainsKey(IdOf(call, key)));
            probes.AddRange(call.Keys.Select(key => ToProbe(call, [Word("MEMORY"), Word("USAGE"), key.Name])));
            foreach (CommandKey key in areSmall ? call.Keys : [])
            {
                probes.Add(ToProbe(call, [Word("DUMP"), key.Name]));
                probes.Add(ToProbe(call, [Word("PEXPIRETIME"), key.Name]));
            }
        }

        return new ScoutQuestion(call, probes, writes.Count, [.. writes.SelectMany(write => write.Keys).Concat(call.Keys).Select(key => key.Name)]);
    }

    /// <summary>Takes the sizes and values that a question has asked for. They include the effect of its call.</summary>
    public void Learn(ScoutQuestion question, List<byte[]> replies)
    {
        ClientCommand call = question.Call;
        Queue<RespValue> reads = new(replies.Skip(question.CallIndex + 1).Select(PlanStepShorthands.Parse));
        foreach (CommandKey key in reads.Count > 0 ? call.Keys : [])
        {
            long bytes = reads.Dequeue() is { IsNull: false } usage ? usage.Integer : 0;
            ValueBytes += Math.Min(bytes, ValueBytesMax) - _bytesByKey.GetValueOrDefault(IdOf(call, key));
            _bytesByKey[IdOf(call, key)] = bytes;
        }

        foreach (CommandKey key in reads.Count > 0 ? call.Keys : [])
        {
            (RespValue value, long expiry) = (reads.Dequeue(), reads.Dequeue().Integer);
            List<byte[]> words = value.IsNull
                ? [Word("DEL"), key.Name]
                : [Word("RESTORE"), key.Name, Word(Math.Max(0, expiry)), value.Bytes, Word("REPLACE"), Word("ABSTTL")];
            _lastByKey[IdOf(call, key)] = new Write(++_count, ToProbe(call, words), [key], earlier: []);
        }
    }

    private static (int Database, string Name) IdOf(ClientCommand call, CommandKey key) => (call.Database, Encoding.Latin1.GetString(key.Name));

    private static PartCommand ToProbe(ClientCommand call, List<byte[]> words) =>
        new ShardCommand(call.Keys[0].Shard, words, call) { IsNoTouch = true }.ToMessage();

    private IEnumerable<Write> LastWritesOf(ClientCommand call) => call.Keys.Select(key => _lastByKey.GetValueOrDefault(IdOf(call, key))).OfType<Write>();

    private List<Write> WritesBefore(ClientCommand call)
    {
        HashSet<Write> found = [];
        Stack<Write> open = new(LastWritesOf(call));
        while (open.TryPop(out Write? write))
        {
            if (found.Add(write))
            {
                Array.ForEach(write.Earlier, open.Push);
            }
        }

        return [.. found.OrderBy(write => write.Number)];
    }

    private sealed class Write(int number, PartCommand probe, List<CommandKey> keys, Write[] earlier)
    {
        public int Number => number;

        public PartCommand Probe => probe;

        public List<CommandKey> Keys => keys;

        /// <summary>The last write to each of its keys before it.</summary>
        public Write[] Earlier => earlier;
    }
}
