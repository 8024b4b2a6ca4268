using System.Numerics;

namespace AkkaKv.Protocol;

/// <summary>
/// A pool of large arrays for requests and replies. The first touch of fresh memory is the main cost of a large value: in a virtual machine, ten times the cost
/// of copying it. Arrays unused for a second go back to the operating system, because garbage collections are rare while the data is outside the managed heap.
/// </summary>
public static class LargeArrayPool
{
    /// <summary>The shortest array that <see cref="Take"/> returns.</summary>
    private const int LengthMin = 64 * 1024;

    /// <summary>The length in bytes of the longest array that is pooled.</summary>
    private const int KeptLengthMax = 4 * 1024 * 1024;

    /// <summary>The maximum size of the pool in bytes.</summary>
    private const long KeptMax = 32 * 1024 * 1024;

    /// <summary>Array lengths are 1, 1.25, 1.5 or 1.75 times a power of two.</summary>
    private const int StepsPerPower = 4;

    private static readonly Lock Gate = new();
    private static readonly Dictionary<int, ArrayPoolSizeClass> SizeClasses = [];
    private static readonly Timer CleanupTimer = new(static _ => ReleaseUnused());
    private static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(1);
    private static long _kept;

    /// <summary>Takes a pinned array of at least the given length, with undefined content.</summary>
    public static byte[] Take(int length) => TakeExactly(RoundUp(length));

    /// <summary>
    /// Returns an array from <see cref="Take"/> to the pool. Its content is lost and must not be accessed again. Other arrays are left to the garbage
    /// collector.
    /// </summary>
    public static void Release(byte[] array)
    {
        if (array.Length == RoundUp(array.Length))
        {
            Return(array);
        }
    }

    /// <summary>Takes an array of exactly the given length from this pool, or allocates one. Pools of small buffers call this when they are empty.</summary>
    internal static byte[] TakeExactly(int length)
    {
        lock (Gate)
        {
            if (SizeClasses.TryGetValue(length, out ArrayPoolSizeClass? shelf) && shelf.Arrays.TryPop(out byte[]? kept))
            {
                shelf.LowWaterMark = Math.Min(shelf.LowWaterMark, shelf.Arrays.Count);
                _kept -= length;
                return kept;
            }
        }

        return DecommittedArrayPool.Take(length) ?? GC.AllocateUninitializedArray<byte>(length, pinned: true);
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

        ThreadPool.UnsafeQueueUserWorkItem(DecommittedArrayPool.Add, array, preferLocal: false);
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
        if (!SizeClasses.TryGetValue(array.Length, out ArrayPoolSizeClass? shelf))
        {
            SizeClasses.Add(array.Length, shelf = new ArrayPoolSizeClass());
        }

        shelf.Arrays.Push(array);
        if (_kept == 0)
        {
            CleanupTimer.Change(KeptFor, KeptFor);
        }

        _kept += array.Length;
    }

    /// <summary>Releases the arrays that have stayed unused since the last call.</summary>
    private static void ReleaseUnused()
    {
        var surplus = new List<byte[]>();
        lock (Gate)
        {
            foreach (ArrayPoolSizeClass shelf in SizeClasses.Values)
            {
                for (; shelf.LowWaterMark > 0; shelf.LowWaterMark--)
                {
                    surplus.Add(shelf.Arrays.Pop());
                }

                shelf.LowWaterMark = shelf.Arrays.Count;
            }

            foreach (byte[] array in surplus)
            {
                _kept -= array.Length;
            }

            if (_kept == 0)
            {
                CleanupTimer.Change(Timeout.Infinite, Timeout.Infinite);
            }
        }

        surplus.ForEach(DecommittedArrayPool.Add);
    }

    /// <summary>The pooled arrays of one length.</summary>
    private sealed class ArrayPoolSizeClass
    {
        public readonly Stack<byte[]> Arrays = new();

        /// <summary>
        /// The lowest number of pooled arrays of this length since the last cleanup, which is how many went unused in that time; 0 for a newly pooled length.
        /// </summary>
        public int LowWaterMark;
    }
}
