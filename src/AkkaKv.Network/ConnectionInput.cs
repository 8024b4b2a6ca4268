using System.Numerics;
using AkkaKv.Protocol;

namespace AkkaKv.Network;

/// <summary>
/// A connection's receive buffer, which grows only as bytes arrive and returns to the pool while the connection waits. It is a struct, because a node has
/// thousands of idle connections.
/// </summary>
internal struct ConnectionInput()
{
    /// <summary>
    /// While a connection waits for the rest of an incomplete request, up to this many bytes of it are kept in a small array, so that the receive buffer can
    /// return to the pool.
    /// </summary>
    private const int KeptMax = 4 * 1024;

    /// <summary>A connection that once needed a larger receive buffer starts with a larger one next time, up to this many bytes.</summary>
    private const int InitialSizeMax = 256 * 1024;

    /// <summary>Input that is known to be shorter than this is received into the connection's own small array.</summary>
    private const int SmallSize = 512;

    private int _initialSize = ReceiveBuffers.Size;
    private byte[]? _small;

    /// <summary>The buffer; the unread input is in [<see cref="Start"/>, <see cref="End"/>).</summary>
    public byte[] Bytes { get; private set; } = [];

    public int Start { get; set; }

    public int End { get; set; }

    public readonly int Unread => End - Start;

    /// <summary>Whether the buffer has grown beyond the pooled size.</summary>
    public readonly bool IsLarge => Bytes.Length > ReceiveBuffers.Size;

    /// <summary>Records that bytes have been received at <see cref="End"/>.</summary>
    public void Append(int received)
    {
        End += received;
        if (_initialSize > ReceiveBuffers.Size && End < _initialSize / 4)
        {
            _initialSize /= 2;
        }
    }

    /// <summary>Returns the buffer to the pool, unless much of it is unread.</summary>
    public void Release()
    {
        var unread = Unread;
        if (unread <= KeptMax && Bytes.Length >= ReceiveBuffers.Size)
        {
            var pooled = Bytes;
            MoveTo(unread == 0 ? [] : new byte[BitOperations.RoundUpToPowerOf2((uint)Math.Max(unread, 64))]);
            ReceiveBuffers.Return(pooled);
        }
    }

    /// <summary>Makes room for at least one more byte. Returns false if memory runs out, which must close only the connection that sent too much.</summary>
    /// <param name="waitingBytes">How many bytes are ready to be received; null if that is not known.</param>
    public bool TryMakeRoom(int? waitingBytes)
    {
        try
        {
            // One read of a link can bring requests for thousands of channels. Each would hold a pooled buffer until its turn, far more than the pool has.
            if (Bytes.Length < ReceiveBuffers.Size && Unread + waitingBytes < SmallSize)
            {
                MoveTo(_small ??= new byte[SmallSize]);
            }
            else
            {
                MakeRoom();
            }

            return End < Bytes.Length;
        }
        catch (OutOfMemoryException)
        {
            return false;
        }
    }

    private void MakeRoom()
    {
        if (Bytes.Length < ReceiveBuffers.Size)
        {
            MoveTo(_initialSize > ReceiveBuffers.Size ? LargeArrayPool.Take(_initialSize) : ReceiveBuffers.Take());
        }
        else if (Unread == 0)
        {
            (Start, End) = (0, 0);
        }
        else if (End == Bytes.Length && Unread <= Bytes.Length / 2)
        {
            MoveTo(Bytes);
        }
        else if (End == Bytes.Length)
        {
            // The buffer doubles only when it is full: memory follows the bytes that arrived, never a length that was merely announced.
            var full = Bytes;
            MoveTo(LargeArrayPool.Take((int)Math.Min(full.Length * 2L, Array.MaxLength)));
            _initialSize = Math.Min(Bytes.Length, InitialSizeMax);
            ReceiveBuffers.Return(full);
        }
    }

    /// <summary>Moves the unread input to the front of an array, which becomes the buffer.</summary>
    private void MoveTo(byte[] target)
    {
        if (Unread > 0)
        {
            Buffer.BlockCopy(Bytes, Start, target, 0, Unread);
        }

        (Bytes, Start, End) = (target, 0, Unread);
    }
}
