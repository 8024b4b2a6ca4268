using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>Tests the check that distinguishes an append-only file cut short by a killed process from one whose end was overwritten with zeros.</summary>
public sealed class AofTailCheckTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void A_zero_padded_block_counts_as_zeroed_but_a_truncated_one_does_not_even_inside_a_value_of_zeros()
    {
        var command = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$4\r\n\0\0\0\0\r\n"u8;
        var line = new byte[AofChecksum.LineLengthMax];
        byte[] block = [.. line.AsSpan(0, default(AofChecksum).With(command).Write(line, offset: 0)), .. command];
        for (var length = 0; length < block.Length; length++)
        {
            Assert.False(length > 0 && IsZeroed(block[..length]), $"cut at {length}");
            Assert.True(IsZeroed([.. block[..length], .. new byte[block.Length - length]]), $"zeroed from {length}");
        }
    }

    private bool IsZeroed(byte[] content)
    {
        File.WriteAllBytes(_path, content);
        using var file = SystemDisk.Instance.OpenRead(_path);
        return AofTailCheck.IsZeroed(file, offset: 0);
    }
}
