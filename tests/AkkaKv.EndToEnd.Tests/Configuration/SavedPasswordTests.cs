using System.Collections;
using System.CommandLine;
using System.Text;
using AkkaKv.Backup;
using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Server.Backups;
using AkkaKv.Settings;

namespace AkkaKv.EndToEnd.Tests.Configuration;

/// <summary>Files with passwords, as editors and shells on Windows save them.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class SavedPasswordTests : IDisposable
{
    private const string Password = "pässwort-€";

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_byte_order_mark_and_CRLF_change_no_password(string encoding)
    {
        string file = Save("password", Password, encoding);
        Assert.Equal(Password, ReadAsTool(file));
        Assert.Equal(Password, Load($"akkakv.gateway.password-file={file}").Password.Current);

        const string User = $"user app on >{Password}";
        Assert.Equal(ReadUsers(_directory.Write("plain.acl", User + "\r\n")), ReadUsers(Save("users.acl", User, encoding)));
    }

    [Fact]
    public void A_tool_names_a_password_file_in_an_unknown_encoding() =>
        Assert.EndsWith("is not UTF-8 text", Assert.Throws<BackupException>(() => ReadAsTool(Save("password", Password, "latin1"))).Message);

    private static string? ReadAsTool(string file)
    {
        var option = new Option<string?>("--password-file");
        return SourceOrTargetServerOptions.ReadSecret(new Command("tool") { option }.Parse([option.Name, file]), option);
    }

    private string ReadUsers(string file) => Load($"akkakv.gateway.acl-file={file}").UserLines;

    private GatewaySettings Load(string setting) =>
        ConfigurationLoader.Load(SystemDisk.Instance, [], [$"akkakv.data-dir={_directory.FullName}", setting], new Hashtable()).Settings!.Gateway;

    private string Save(string name, string line, string encoding)
    {
        string file = Path.Combine(_directory.FullName, name);
        File.WriteAllText(file, line + "\r\n", Encoding.GetEncoding(encoding));
        return file;
    }
}
