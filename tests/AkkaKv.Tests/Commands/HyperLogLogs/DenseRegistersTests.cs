using AkkaKv.Commands.Handlers.HyperLogLogs;

namespace AkkaKv.Tests.Commands.HyperLogLogs;

public sealed class DenseRegistersTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(64)]
    public void Whole_values_are_written_merged_and_counted_like_single_registers(int valueCount)
    {
        Random random = new(valueCount);
        byte[] Draw() => [.. Enumerable.Range(0, HyperLogLogFormat.RegisterCount).Select(_ => (byte)random.Next(valueCount))];
        byte[] values = Draw();
        byte[] expected = new byte[DenseRegisters.Size];
        int[] histogram = new int[CardinalityEstimate.ValueCount];
        for (int i = 0; i < values.Length; i++)
        {
            DenseRegisters.Set(expected, i, values[i]);
            histogram[values[i]]++;
        }

        byte[] registers = new byte[DenseRegisters.Size];
        random.NextBytes(registers);
        DenseRegisters.SetAll(registers, values);
        Assert.Equal(expected, registers);
        Assert.Equal(CardinalityEstimate.Of(histogram), HyperLogLogValue.EstimateOf(values));

        byte[] maxima = Draw();
        byte[] merged = [.. maxima.Zip(values, Math.Max)];
        DenseRegisters.MergeInto(registers, maxima);
        Assert.Equal(merged, maxima);
    }
}
