using System.Text;
using AkkaKv.Persistence.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>Tests how an append-only file is split into commands.</summary>
public sealed class AofCommandScannerTests
{
    private const string Set = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$5\r\nvalue\r\n";

    [Fact]
    public void Every_prefix_of_a_command_is_incomplete_and_needs_no_more_bytes_than_the_command_has()
    {
        var bytes = Encoding.Latin1.GetBytes(Set);
        for (var end = 0; end < bytes.Length; end++)
        {
            Assert.Equal(AofItemKind.Incomplete, AofCommandScanner.Scan(bytes.AsSpan(0, end), out var needed));
            Assert.InRange(needed, end + 1, bytes.Length);
        }

        Assert.Equal(AofItemKind.Command, AofCommandScanner.Scan(Encoding.Latin1.GetBytes(Set + Set), out var length));
        Assert.Equal(bytes.Length, length);
    }

    [Fact]
    public void Annotations_are_lines()
    {
        Assert.Equal(AofItemKind.Annotation, AofCommandScanner.Scan("#TS:1700000000\r\n*1\r\n"u8, out var length));
        Assert.Equal(16, length);
        Assert.Equal(AofItemKind.Incomplete, AofCommandScanner.Scan("#TS:17"u8, out _));
    }

    [Theory]
    [InlineData("SET a b\r\n", "'*' expected, found the byte 0x53")]
    [InlineData("*0\r\n", "a command of 0 arguments")]
    [InlineData("*-1\r\n", "a command of -1 arguments")]
    [InlineData("*99999999999\r\n", "a command of 99999999999 arguments")]
    [InlineData("*x\r\n", "a length is not a number")]
    [InlineData("*1\n", "a length line or annotation does not end with CRLF")]
    [InlineData("*1\r\n:1\r\n", "'$' expected, found the byte 0x3A")]
    [InlineData("*1\r\n$-1\r\n", "an argument of -1 bytes")]
    [InlineData("*1\r\n$999999999999\r\n", "an argument of 999999999999 bytes")]
    [InlineData("*1\r\n$4\r\nPINGxx", "an argument does not end where its length says")]
    [InlineData("\0\0\0", "'*' expected, found the byte 0x00")]
    public void Invalid_framing_is_refused(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<AofFormatException>(() => AofCommandScanner.Scan(Encoding.Latin1.GetBytes(text), out _)).Message,
            StringComparison.OrdinalIgnoreCase);

    [Fact]
    public void An_interrupted_write_is_distinguished_from_a_damaged_length()
    {
        Assert.True(AofCommandScanner.LooksTorn(Encoding.Latin1.GetBytes("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$500\r\nval")));
        Assert.True(AofCommandScanner.LooksTorn(Encoding.Latin1.GetBytes("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$500\r\nval\r\n*x")));
        Assert.False(AofCommandScanner.LooksTorn(Encoding.Latin1.GetBytes("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$500\r\nvalue\r\n" + Set)));
        Assert.False(AofCommandScanner.LooksTorn(Encoding.Latin1.GetBytes("*30\r\n$3\r\nSET\r\n$1\r\nk\r\n$5\r\nvalue\r\n" + Set)));
    }
}
