using System.Numerics;

namespace AkkaKv.Protocol;

/// <summary>
/// Large arrays for requests and replies. The first touch of fresh memory is what costs most about a large value, in a virtual machine ten times as much as copying it; so arrays are kept
/// for the next one. What nobody has needed for a second goes back to the operating system at once: the garbage collector would do it when it runs next, which is seldom, because data lie outside of
/// its heap.
/// </summary>
public static class LargeArrays
{
    /// <summary>The shortest array that <see cref="Take"/> returns.</summary>
    private const int LengthMin = 64 * 1024;

    /// <summary>Longer ones are not kept.</summary>
    private const int KeptLengthMax = 4 * 1024 * 1024;

    /// <summary>So many bytes are kept at most.</summary>
    private const long KeptMax = 32 * 1024 * 1024;

    /// <summary>Lengths are a power of two and none to three quarters of it.</summary>
    private const int StepsPerPower = 4;

    private static readonly Lock Gate = new();
    private static readonly Dictionary<int, Shelf> Shelves = [];
    private static readonly Timer Tidying = new(static _ => Tidy());
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(1);
    private static long _kept;

    /// <summary>An array of at least that length, with any content. Its address never changes.</summary>
    public static byte[] Take(int length) => TakeExactly(RoundUp(length));

    /// <summary>Gives back an array from <see cref="Take"/>. Nobody reads or writes its content any more, which is lost. Other arrays are left to the collector.</summary>
    public static void Release(byte[] array)
    {
        if (array.Length == RoundUp(array.Length))
        {
            Return(array);
        }
    }

    /// <summary>For a pool of smaller arrays of one length, when it is empty.</summary>
    internal static byte[] TakeExactly(int length)
    {
        lock (Gate)
        {
            if (Shelves.TryGetValue(length, out Shelf? shelf) && shelf.Arrays.TryPop(out byte[]? kept))
            {
                shelf.Least = Math.Min(shelf.Least, shelf.Arrays.Count);
                _kept -= length;
                return kept;
            }
        }

        return EmptiedArrays.Take(length) ?? GC.AllocateUninitializedArray<byte>(length, pinned: true);
    }

    /// <summary>Gives back an array from <see cref="TakeExactly"/>.</summary>
    internal static void Return(byte[] array)
    {
        lock (Gate)
        {
            if (array.Length <= KeptLengthMax && _kept + array.Length <= KeptMax)
            {
                Keep(array);
                return;
            }
        }

        ThreadPool.UnsafeQueueUserWorkItem(EmptiedArrays.Add, array, preferLocal: false);
    }

    private static int RoundUp(int length)
    {
        if (length <= LengthMin)
        {
            return LengthMin;
        }

        int step = (int)(BitOperations.RoundUpToPowerOf2((uint)length) / (2 * StepsPerPower));
        return (int)Math.Min(((long)length + step - 1) / step * step, Array.MaxLength);
    }

    private static void Keep(byte[] array)
    {
        if (!Shelves.TryGetValue(array.Length, out Shelf? shelf))
        {
            Shelves.Add(array.Length, shelf = new Shelf());
        }

        shelf.Arrays.Push(array);
        if (_kept == 0)
        {
            Tidying.Change(KeptFor, KeptFor);
        }

        _kept += array.Length;
    }

    /// <summary>What was there all the time since it was last looked at is more than is needed.</summary>
    private static void Tidy()
    {
        var surplus = new List<byte[]>();
        lock (Gate)
        {
            foreach (Shelf shelf in Shelves.Values)
            {
                for (; shelf.Least > 0; shelf.Least--)
                {
                    surplus.Add(shelf.Arrays.Pop());
                }

                shelf.Least = shelf.Arrays.Count;
            }

            foreach (byte[] array in surplus)
            {
                _kept -= array.Length;
            }

            if (_kept == 0)
            {
                Tidying.Change(Timeout.Infinite, Timeout.Infinite);
            }
        }

        surplus.ForEach(EmptiedArrays.Add);
    }

    /// <summary>Kept arrays of one length.</summary>
    private sealed class Shelf
    {
        public readonly Stack<byte[]> Arrays = new();

        /// <summary>The fewest that there were since the last tidying; a shelf that was just made has none that were there before.</summary>
        public int Least;
    }
}
