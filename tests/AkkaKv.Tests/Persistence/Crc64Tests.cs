using AkkaKv.Persistence.Rdb;

namespace AkkaKv.Tests.Persistence;

public sealed class Crc64Tests
{
    [Fact]
    public void The_check_value_of_the_polynomial_is_the_published_one() =>
        Assert.Equal(0xe9c6d914c4b8d9caUL, Crc64.Append(0, "123456789"u8));

    [Fact]
    public void The_checksum_is_the_same_by_multiplication_and_by_table_for_every_length()
    {
        var data = new byte[1_000];
        new Random(2).NextBytes(data);
        for (var length = 0; length <= data.Length; length++)
        {
            Assert.Equal(Crc64.AppendByTable(77, data.AsSpan(0, length)), Crc64.Append(77, data.AsSpan(0, length)));
        }
    }

    [Fact]
    public void Any_split_of_the_data_gives_the_same_sum()
    {
        var data = new byte[300];
        new Random(1).NextBytes(data);
        var whole = Crc64.Append(0, data);
        for (var split = 0; split <= data.Length; split++)
        {
            Assert.Equal(whole, Crc64.Append(Crc64.Append(0, data.AsSpan(0, split)), data.AsSpan(split)));
        }
    }
}
