using AkkaKv.Protocol;

namespace AkkaKv.Tests.Protocol;

/// <remarks>The array pool is shared by the whole process, so these tests run alone. A parallel test could otherwise take the released array.</remarks>
[Collection(AllocationTestCollection.Name)]
public sealed class LargeArraysTests
{
    private const int Length = 1024 * 1024;

    [Fact]
    public void The_pages_of_a_released_array_are_returned_to_the_OS_and_its_neighbours_stay_intact()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        byte[][] arrays = [.. Enumerable.Range(1, 5).Select(number => Enumerable.Repeat((byte)number, Length).ToArray())];
        LargeArrayPool.Release(arrays[2]);
        Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref arrays[2][Length / 2]) == 0, TimeSpan.FromSeconds(20)), "The memory is still there.");
        Assert.All([0, 1, 3, 4], index => Assert.True(arrays[index].AsSpan().IndexOfAnyExcept((byte)(index + 1)) < 0));

        // After its memory pages were returned to the system, the array must still survive a garbage collection and be writable.
        GC.Collect();
        Assert.Equal(Length, arrays[2].Length);
        arrays[2].AsSpan().Fill(7);
        Assert.True(arrays[2].AsSpan().IndexOfAnyExcept((byte)7) < 0);
    }

    [Fact]
    public void An_array_too_long_to_be_kept_is_emptied_and_handed_out_again_once()
    {
        byte[] array = LargeArrayPool.Take(5 * Length);
        LargeArrayPool.Release(array);

        Assert.True(SpinWait.SpinUntil(() => LargeArrayPool.Take(array.Length) == array, TimeSpan.FromSeconds(10)));
        Assert.NotSame(array, LargeArrayPool.Take(array.Length));
    }

    [Fact]
    public void Output_buffers_beyond_the_pool_limit_are_reused()
    {
        var (output, piece) = (new OutputBuffer(), new byte[4096]);

        AssertReuses(() =>
        {
            while (output.Length < 18 * Length)
            {
                output.Write(piece);
            }

            output.Clear();
        });
    }

    [Fact]
    public void Small_arrays_are_left_alone()
    {
        byte[] small = [.. Enumerable.Repeat((byte)1, 16 * 1024)];
        LargeArrayPool.Release(small);
        Assert.Equal(1, small[^1]);
    }

    /// <summary>
    /// Repeats an action until it allocates little memory, which shows that it reuses pooled arrays. One repetition may not be enough: if other tests have
    /// filled the pool, released arrays return to it through another thread.
    /// </summary>
    private static void AssertReuses(Action round) => Assert.True(SpinWait.SpinUntil(
        () =>
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            round();
            return GC.GetAllocatedBytesForCurrentThread() - before < Length / 4;
        },
        TimeSpan.FromSeconds(10)));
}
