using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Moves;

/// <summary>The replies on a <see cref="MoveLink"/>: their count, the first error, and the text of one reply that was asked for. The socket's thread writes and the keyspace's reads.</summary>
internal sealed class MoveReplies
{
    private readonly Lock _lock = new();
    private readonly ReplyScanner _scanner = new();
    private readonly StringBuilder _kept = new();
    private long _keptNumber;
    private long _count;
    private int _logins;
    private int _refusedLogins;
    private string? _error;

    /// <summary>How many replies have come. Only <see cref="Take"/> tells whether they were successes.</summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>The reply that <see cref="Keep"/> named, as RESP, once it is counted.</summary>
    public string Kept
    {
        get
        {
            lock (_lock)
                return _kept.ToString();
        }
    }

    /// <summary>The first replies answer this many AUTH commands, of which only one has to succeed.</summary>
    public void ExpectLogins(int count)
    {
        lock (_lock)
            _logins = count;
    }

    /// <summary>Keeps the reply of this number, counted from 1, for the caller to judge even if it is an error.</summary>
    public void Keep(long number)
    {
        lock (_lock)
        {
            _keptNumber = number;
            _kept.Clear();
        }
    }

    /// <summary>The count, and the first error among the counted replies that was not taken yet. They are read together, so that a refusal is never counted and missed.</summary>
    public (long Count, string? Error) Take()
    {
        lock (_lock)
        {
            var error = _error;
            _error = null;
            return (_count, error);
        }
    }

    /// <summary>Reads what has arrived; false if it is not RESP.</summary>
    public bool Read(ReadOnlySpan<byte> bytes, ref int position)
    {
        lock (_lock)
        {
            while (true)
            {
                var begin = position;
                var status = _scanner.Scan(bytes, ref position);
                var isKept = _count + 1 == _keptNumber;
                if (isKept)
                    _kept.Append(Encoding.UTF8.GetString(bytes[begin..position]));
                if (status != ParseStatus.Ok)
                    return status != ParseStatus.Error;
                if (_scanner.Type == '-' && !isKept && (_count >= _logins || ++_refusedLogins == _logins))
                    _error ??= Encoding.UTF8.GetString(bytes[(begin + 1)..position]).TrimEnd();
                Volatile.Write(ref _count, _count + 1);
            }
        }
    }
}
