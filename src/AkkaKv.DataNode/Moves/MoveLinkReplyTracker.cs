using System.Text;

namespace AkkaKv.DataNode.Moves;

/// <summary>
/// The replies on a <see cref="MoveLink"/>: their count, the first error, and the text of one selected reply. Written by the socket's thread and read by the
/// keyspace's.
/// </summary>
internal sealed class MoveLinkReplyTracker
{
    private readonly Lock _lock = new();
    private long _keptNumber;
    private long _count;
    private int _logins;
    private int _refusedLogins;
    private string? _error;

    /// <summary>The RESP text of the reply that <see cref="Keep"/> asked to save. Read it only after that reply has arrived.</summary>
    public string Kept { get; private set; } = "";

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
            Kept = "";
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

    /// <summary>Records one complete reply.</summary>
    public void Add(ReadOnlySpan<byte> reply)
    {
        lock (_lock)
        {
            if (_count + 1 == _keptNumber)
            {
                Kept = Encoding.UTF8.GetString(reply);
            }
            else if (reply[0] == '-' && (_count >= _logins || ++_refusedLogins == _logins))
            {
                _error ??= Encoding.UTF8.GetString(reply[1..]).TrimEnd();
            }

            Volatile.Write(ref _count, _count + 1);
        }
    }
}
