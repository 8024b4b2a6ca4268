using System.Text;
using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.Commands.Strings;

public class StringOptionsTests
{
    [Theory]
    [InlineData("", StringOptionFlags.None, 0)]
    [InlineData("nx", StringOptionFlags.IfAbsent, 0)]
    [InlineData("XX GET", StringOptionFlags.IfPresent | StringOptionFlags.ReturnOld, 0)]
    [InlineData("NX get EX 10", StringOptionFlags.IfAbsent | StringOptionFlags.ReturnOld | StringOptionFlags.Seconds, 6)]
    [InlineData("EX 10 EX 20", StringOptionFlags.Seconds, 6)]
    [InlineData("PX EX", StringOptionFlags.Milliseconds, 4)]
    [InlineData("exat 1", StringOptionFlags.AtSeconds, 4)]
    [InlineData("PXAT 1 KeepTTL", null, 0)]
    [InlineData("KEEPTTL", StringOptionFlags.KeepExpiry, 0)]
    [InlineData("KEEPTTL EX 1", null, 0)]
    [InlineData("EX 1 PX 1", null, 0)]
    [InlineData("EX", null, 0)]
    [InlineData("NX XX", null, 0)]
    [InlineData("PERSIST", null, 0)]
    [InlineData("bogus", null, 0)]
    public void Options_of_SET_are_read_or_refused(string words, StringOptionFlags? flags, int expiryArgument)
    {
        bool valid = StringOptions.TryParseSet(Request("SET k v", words), out StringOptions options);
        Assert.Equal(flags.HasValue, valid);
        Assert.Equal(new StringOptions(flags ?? StringOptionFlags.None, expiryArgument), options);
    }

    [Theory]
    [InlineData("", StringOptionFlags.None, 0)]
    [InlineData("PERSIST", StringOptionFlags.Persist, 0)]
    [InlineData("PERSIST EX 1", null, 0)]
    [InlineData("EX 1 PERSIST", null, 0)]
    [InlineData("PXAT 99", StringOptionFlags.AtMilliseconds, 3)]
    [InlineData("GET", null, 0)]
    [InlineData("NX", null, 0)]
    [InlineData("KEEPTTL", null, 0)]
    public void Options_of_GETEX_are_read_or_refused(string words, StringOptionFlags? flags, int expiryArgument)
    {
        bool valid = StringOptions.TryParseGetEx(Request("GETEX k", words), out StringOptions options);
        Assert.Equal(flags.HasValue, valid);
        Assert.Equal(new StringOptions(flags ?? StringOptionFlags.None, expiryArgument), options);
    }

    private static RequestArguments Request(string start, string words) => new OwnedRequestArguments(
        (start + " " + words).Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Encoding.Latin1.GetBytes).ToArray()).View;
}
