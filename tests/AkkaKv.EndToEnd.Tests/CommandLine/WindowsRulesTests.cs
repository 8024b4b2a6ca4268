using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Server.Local;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>The rules for Windows that need no Windows. <c>tests/try-platforms wine</c> covers the others.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class WindowsRulesTests
{
    [Theory]
    [InlineData(@"C:\kv\akkakv.exe cli -p 7000", @"C:\kv\akkakv.exe", "cli", "-p", "7000")]
    [InlineData(@"C:""\Program Files\akkakv.exe"" node ""D:\my data\a.conf""", @"C:\Program Files\akkakv.exe", "node", @"D:\my data\a.conf")]
    [InlineData(@"akkakv ""a=1,2"" ""a&b"" """"", "akkakv", "a=1,2", "a&b", "")]
    [InlineData(@"akkakv ""D:\my data\\"" ""a\\""""b""", "akkakv", @"D:\my data\", @"a\""b")]
    public void A_hint_is_quoted_for_cmd_and_PowerShell(string line, params string[] words) => Assert.Equal(line, WindowsShell.Line(words));

    [Theory]
    [InlineData("dump.rdb")]
    [InlineData("appendonly.aof.1.base.rdb")]
    [InlineData("__1-6379")]
    [InlineData("null.rdb")]
    [InlineData("com10")]
    [InlineData("données été")]
    public void An_ordinary_name_is_allowed(string name) => Assert.True(WindowsNames.IsAllowed(name));

    [Theory]
    [InlineData("")]
    [InlineData("C:dump.rdb")]
    [InlineData(@"..\dump.rdb")]
    [InlineData("dump?")]
    [InlineData("dump.")]
    [InlineData("dump ")]
    [InlineData("a\tb")]
    [InlineData("nul")]
    [InlineData("Nul .rdb")]
    [InlineData("com1.aof")]
    public void A_name_that_Windows_would_refuse_or_change_is_not_allowed(string name) => Assert.False(WindowsNames.IsAllowed(name));
}
