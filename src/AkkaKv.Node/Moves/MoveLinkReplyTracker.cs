using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Moves;

/// <summary>
/// The replies on a <see cref="MoveLink"/>: their count, the first error, and the text of one selected reply. Written by the socket's thread and read by the
/// keyspace's.
/// </summary>
internal sealed class MoveLinkReplyTracker
{
    private readonly Lock _lock = new();
    private readonly ReplyScanner _scanner = new();
    private readonly StringBuilder _kept = new();
    private long _keptNumber;
    private long _count;
    private int _logins;
    private int _refusedLogins;
    private string? _error;

    /// <summary>
    /// The number of replies received from the slot move's target, including errors. Use <see cref="Take"/> to learn whether any was an error.
    /// </summary>
    public long Count => Volatile.Read(ref _count);

    /// <summary>The RESP text of the reply that <see cref="Keep"/> asked to save. Read it only after that reply has arrived.</summary>
    public string Kept
    {
        get
        {
            lock (_lock)
            {
                return _kept.ToString();
            }
        }
    }

    /// <summary>
    /// Declares that the first replies on the connection, as many as the given count, are replies to AUTH commands. Only one of those logins has to succeed.
    /// </summary>
    public void ExpectLogins(int count)
    {
        lock (_lock)
        {
            _logins = count;
        }
    }

    /// <summary>Saves the text of the connection's Nth reply (counted from 1), even if it is an error, so that the caller can inspect it.</summary>
    public void Keep(long number)
    {
        lock (_lock)
        {
            _keptNumber = number;
            _kept.Clear();
        }
    }

    /// <summary>Returns the reply count and the first error not yet returned. Both are read atomically, so that a counted error is never missed.</summary>
    public (long Count, string? Error) Take()
    {
        lock (_lock)
        {
            var error = _error;
            _error = null;
            return (_count, error);
        }
    }

    /// <summary>Parses the bytes received from the slot move's target; false if they are not RESP.</summary>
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
                {
                    _kept.Append(Encoding.UTF8.GetString(bytes[begin..position]));
                }

                if (status != ParseStatus.Ok)
                {
                    return status != ParseStatus.Error;
                }

                if (_scanner.Type == '-' && !isKept && (_count >= _logins || ++_refusedLogins == _logins))
                {
                    _error ??= Encoding.UTF8.GetString(bytes[(begin + 1)..position]).TrimEnd();
                }

                Volatile.Write(ref _count, _count + 1);
            }
        }
    }
}
