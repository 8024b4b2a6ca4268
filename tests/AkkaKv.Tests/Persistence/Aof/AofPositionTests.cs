using System.Text;
using AkkaKv.Persistence.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

public sealed class AofPositionTests
{
    private static readonly AofPosition Largest = new(new string('f', 40), long.MaxValue, int.MaxValue);

    [Fact]
    public void A_full_position_line_has_all_fields()
    {
        Assert.Equal($"#PLACE:{long.MaxValue}:{int.MaxValue}:{new string('f', 40)}\r\n", Written(Largest, isShort: false));
        Assert.True(AofPosition.TryRead(Encoding.ASCII.GetBytes(Written(Largest, isShort: false)), before: null, out var position));
        Assert.Equal(Largest, position);
    }

    [Fact]
    public void A_short_line_inherits_its_other_fields_from_the_previous_line()
    {
        var later = Largest with { Offset = 7 };
        Assert.Equal("#AT:7\r\n", Written(later, isShort: true));
        Assert.True(AofPosition.TryRead("#AT:7\r\n"u8, Largest, out var position));
        Assert.Equal(later, position);
        Assert.False(AofPosition.TryRead("#AT:7\r\n"u8, before: null, out _));
    }

    [Theory]
    [InlineData("#TS:1700000000")]
    [InlineData("#AT:")]
    [InlineData("#AT:7x")]
    [InlineData("#PLACE:7")]
    [InlineData("#PLACE:x:0:ffffffffffffffffffffffffffffffffffffffff")]
    [InlineData("#PLACE:7::ffffffffffffffffffffffffffffffffffffffff")]
    [InlineData("")]
    public void Other_annotations_are_skipped(string line) =>
        Assert.False(AofPosition.TryRead(Encoding.ASCII.GetBytes(line + "\r\n"), Largest, out _));

    private static string Written(AofPosition position, bool isShort)
    {
        var line = new byte[AofPosition.LineLengthMax];
        return Encoding.ASCII.GetString(line, 0, position.Write(line, isShort));
    }
}
