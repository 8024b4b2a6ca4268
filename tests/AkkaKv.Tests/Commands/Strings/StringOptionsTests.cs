using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Commands.Strings;

public class StringOptionsTests
{
    [Theory]
    [InlineData("", SetAndGetExFlags.None, 0)]
    [InlineData("nx", SetAndGetExFlags.IfAbsent, 0)]
    [InlineData("XX GET", SetAndGetExFlags.IfPresent | SetAndGetExFlags.ReturnOld, 0)]
    [InlineData("NX get EX 10", SetAndGetExFlags.IfAbsent | SetAndGetExFlags.ReturnOld | SetAndGetExFlags.Seconds, 6)]
    [InlineData("EX 10 EX 20", SetAndGetExFlags.Seconds, 6)]
    [InlineData("PX EX", SetAndGetExFlags.Milliseconds, 4)]
    [InlineData("exat 1", SetAndGetExFlags.AtSeconds, 4)]
    [InlineData("PXAT 1 KeepTTL", null, 0)]
    [InlineData("KEEPTTL", SetAndGetExFlags.KeepExpiry, 0)]
    [InlineData("KEEPTTL EX 1", null, 0)]
    [InlineData("EX 1 PX 1", null, 0)]
    [InlineData("EX", null, 0)]
    [InlineData("NX XX", null, 0)]
    [InlineData("PERSIST", null, 0)]
    [InlineData("bogus", null, 0)]
    public void Options_of_SET_are_read_or_refused(string words, SetAndGetExFlags? flags, int expiryArgument)
    {
        bool valid = SetAndGetExOptions.TryParseSet(Request("SET k v", words), out SetAndGetExOptions options);
        Assert.Equal(flags.HasValue, valid);
        Assert.Equal(new SetAndGetExOptions(flags ?? SetAndGetExFlags.None, expiryArgument), options);
    }

    [Theory]
    [InlineData("", SetAndGetExFlags.None, 0)]
    [InlineData("PERSIST", SetAndGetExFlags.Persist, 0)]
    [InlineData("PERSIST EX 1", null, 0)]
    [InlineData("EX 1 PERSIST", null, 0)]
    [InlineData("PXAT 99", SetAndGetExFlags.AtMilliseconds, 3)]
    [InlineData("GET", null, 0)]
    [InlineData("NX", null, 0)]
    [InlineData("KEEPTTL", null, 0)]
    public void Options_of_GETEX_are_read_or_refused(string words, SetAndGetExFlags? flags, int expiryArgument)
    {
        bool valid = SetAndGetExOptions.TryParseGetEx(Request("GETEX k", words), out SetAndGetExOptions options);
        Assert.Equal(flags.HasValue, valid);
        Assert.Equal(new SetAndGetExOptions(flags ?? SetAndGetExFlags.None, expiryArgument), options);
    }

    private static RequestArguments Request(string start, string words) => new OwnedRequestArguments(
        (start + " " + words).Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Encoding.Latin1.GetBytes).ToArray()).View;
}
