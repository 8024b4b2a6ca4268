using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Statistics;

/// <summary>A command log entry for a command that was slow or had a large request or reply.</summary>
/// <param name="Id">An increasing entry id.</param>
/// <param name="TimeSeconds">When the command ran, in Unix seconds.</param>
/// <param name="Amount">The command's run time in microseconds, or the size of its request or reply in bytes.</param>
/// <param name="Arguments">The command's arguments, truncated for the log.</param>
/// <param name="Address">The client's address.</param>
/// <param name="ClientName">The client's name.</param>
public sealed record CommandLogEntry(long Id, long TimeSeconds, long Amount, IReadOnlyList<byte[]> Arguments, string Address, string ClientName);

/// <summary>The latest commands that reached a threshold of run time or size, newest first.</summary>
public sealed class CommandLog
{
    private readonly LinkedList<CommandLogEntry> _entries = new();
    private readonly ServerSettings _settings;
    private readonly Setting<long> _lengthMax;
    private long _nextId;

    internal CommandLog(ServerSettings settings, Setting<long> lengthMax)
    {
        _settings = settings;
        _lengthMax = lengthMax;
    }

    /// <summary>The number of entries in the command log.</summary>
    public int Count => _entries.Count;

    /// <summary>The command log's entries, newest first.</summary>
    public IEnumerable<CommandLogEntry> Entries => _entries;

    internal void Clear() => _entries.Clear();

    internal void Record(CommandRow row, in RequestArguments request, ClientSession session, long amount, long nowMs)
    {
        if (!row.Has(CommandFlags.SkipSlowlog))
        {
            _entries.AddFirst(new CommandLogEntry(_nextId++, nowMs / 1000, amount, Shorten(row, request), session.ShownAddress, session.Name));
        }

        long lengthMax = _settings.Get(_lengthMax);
        while (_entries.Count > lengthMax)
        {
            _entries.RemoveLast();
        }
    }

    private List<byte[]> Shorten(CommandRow row, in RequestArguments request)
    {
        int argumentsMax = _settings.Get(Setting.SlowLogEntryMaxArguments);
        int argumentLengthMax = (int)Math.Min(_settings.Get(Setting.SlowLogEntryMaxStringLength), int.MaxValue);
        int count = Math.Min(request.Count, argumentsMax);
        var shown = new List<byte[]>(count);
        for (int i = 0; i < count; i++)
        {
            if (i == argumentsMax - 1 && request.Count > argumentsMax)
            {
                shown.Add(Encoding.ASCII.GetBytes($"... ({request.Count - argumentsMax + 1} more arguments)"));
            }
            else if (SecretArguments.Contain(row, request, i))
            {
                shown.Add(SecretArguments.Shown.ToArray());
            }
            else if (request[i].Length > argumentLengthMax)
            {
                byte[] more = Encoding.ASCII.GetBytes($"... ({request[i].Length - argumentLengthMax} more bytes)");
                shown.Add([.. request[i][..argumentLengthMax], .. more]);
            }
            else
            {
                shown.Add(request[i].ToArray());
            }
        }

        return shown;
    }
}
