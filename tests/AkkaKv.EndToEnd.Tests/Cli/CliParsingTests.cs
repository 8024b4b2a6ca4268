using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Server.Cli;
using AkkaKv.Server.Cli.Prompting;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.EndToEnd.Tests.Cli;

/// <summary>Addresses, options and lines, without a server.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class CliParsingTests
{
    [Theory]
    [InlineData("db1", "db1:6379")]
    [InlineData("db1:7000", "db1:7000")]
    [InlineData("[::1]", "[::1]:6379")]
    [InlineData("fd00::11", "[fd00::11]:6379")]
    [InlineData("[fd00::11]:7000", "[fd00::11]:7000")]
    [InlineData("redis://db1/", "db1:6379")]
    [InlineData("REDISS://[::1]/2", "[::1]:6379")]
    [InlineData("redis://:7000", "127.0.0.1:7000")]
    [InlineData("", null)]
    [InlineData("7000", null)]
    [InlineData("--jsno", null)]
    [InlineData("db1:0", null)]
    [InlineData("sesame@db1:7000", null)]
    [InlineData("http://db1:7000", null)]
    [InlineData("redis://db1/x", null)]
    [InlineData("redis://db1?db=1", null)]
    public void An_address_without_a_port_has_port_6379(string text, string? expected) =>
        Assert.Equal(expected, ServerAddress.TryParse(text, out var address) ? address.ToString() : null);

    [Theory]
    [InlineData("redis://sesame@db1", "AUTH sesame")]
    [InlineData("redis://:open:se/s@me%21@db1", "AUTH open:se/s@me!")]
    [InlineData("redis://ann:sesame@db1", "AUTH ann sesame")]
    public void A_URL_gives_the_login(string text, string login) => Assert.Equal(login, string.Join(' ', Parse(text).Address.CreateLogin()));

    [Fact]
    public void Random_URLs_are_read_back()
    {
        var random = new Random(1);
        for (var i = 0; i < 2000; i++)
        {
            var endpoint = new HostPort(random.GetItems(["db-1.example", "127.0.0.2", "::1"], 1)[0], random.Next(1, 65536));
            var address = new ServerAddress(endpoint, random.Next(2) == 0, Text(), Text(), random.Next(16));
            var login = $"{Uri.EscapeDataString(address.User!)}:{Uri.EscapeDataString(address.Password!)}";

            Assert.Equal(address, Parse($"redis{(address.IsTls ? "s" : "")}://{login}@{endpoint}/{address.Database}").Address);
        }

        string Text() => new(random.GetItems<char>("a:/@%?# é", random.Next(1, 8)));
    }

    [Fact]
    public void Random_arguments_are_accepted_or_refused_without_showing_a_password()
    {
        var words = "-h -p -u -n -i -r --scan --pass=sesame -asesame redis://sesame@ x://sesame@  - 1 NaN [ ] :".Split(' ');
        var random = new Random(2);
        for (var i = 0; i < 5000; i++)
        {
            string[] arguments = [.. Enumerable.Range(0, random.Next(5)).Select(_ => Pick(words) + Pick("", "", "[", "]", ":"))];
            if (Record.Exception(() => Parse(arguments)) is { } refusal)
            {
                Assert.DoesNotContain("sesame", Assert.IsType<CliException>(refusal).Message, StringComparison.Ordinal);
            }
        }

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }

    [Fact]
    public void Options_override_a_URL_before_them_and_end_at_the_command()
    {
        var options = Parse("-u", "rediss://ann:old@db1/2", "-h", "::1", "-a", "-p", "-n", "3", "set", "-p", "redis://db2");

        Assert.Equal(new ServerAddress(new HostPort("::1", 6379), true, "ann", "-p", 3), options.Address);
        Assert.Equal(["set", "-p", "redis://db2"], options.Words.Select(Encoding.UTF8.GetString));
        Assert.Equal(new HostPort("127.0.0.1", 6379), Parse().Address.Endpoint);
    }

    [Theory]
    [InlineData("  Auth sesame", "AUTH")]
    [InlineData("2 \"\\x41UTH\" ann sesame", "AUTH")]
    [InlineData("auth \"sesame", "AUTH")]
    [InlineData("get a\nauth sesame", "AUTH")]
    [InlineData("hello 3 setname x auth ann sesame", "HELLO")]
    [InlineData("migrate h 1 k 0 0 auth2 ann sesame", "MIGRATE")]
    [InlineData("acl setuser ann >sesame", "ACL SETUSER")]
    [InlineData("config set maxmemory 1 primaryauth sesame", "CONFIG")]
    [InlineData("config set tls-key-file-pass sesame", "CONFIG")]
    [InlineData("sentinel set mymaster auth-pass sesame", "SENTINEL")]
    [InlineData("sentinel config set sentinel-pass sesame", "SENTINEL")]
    [InlineData("set url redis://ann:sesame@db1", "SET")]
    [InlineData("set url https://example.com/@ann", null)]
    [InlineData("set auth 1", null)]
    [InlineData("config get requirepass", null)]
    [InlineData("hello 3", null)]
    [InlineData("", null)]
    public void The_history_keeps_only_the_name_of_a_command_with_a_secret(string line, string? kept) => Assert.Equal(kept, SecretLines.Shorten(line));

    [Theory]
    [InlineData("", "hgeta", "HGETALL")]
    [InlineData("help", "json.arrl", "JSON.ARRLEN")]
    [InlineData("config", "re", "RESETSTAT REWRITE")]
    [InlineData("sentinel", "ckq", "CKQUORUM")]
    [InlineData("set k v", "ex", "EX EXAT")]
    [InlineData("nosuch", "", "")]
    public void Names_and_keywords_are_completed_from_the_command_table(string before, string prefix, string expected) =>
        Assert.Equal(expected, string.Join(' ', CommandGuide.Complete(before.Split(' ', StringSplitOptions.RemoveEmptyEntries), prefix)));

    private static CliOptions Parse(params string[] arguments) => CliOptions.Parse([.. arguments.Select(Encoding.UTF8.GetBytes)]);
}
