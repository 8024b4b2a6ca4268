using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Platform;

namespace AkkaKv.Settings;

/// <summary>
/// Reads the ACL users of a port. A data node's come from <c>akkakv.gateway.users</c> or the file <c>akkakv.gateway.acl-file</c>. Their rules are validated
/// here, so that no node starts with invalid ones.
/// </summary>
internal static class GatewayUsers
{
    /// <summary>The users as lines of "user NAME rules"; each character is one byte.</summary>
    public static string Read(SettingsReader reader, string at)
    {
        string file = reader.Text($"{at}.acl-file");
        string users = ReadDeclared(reader, at, CommandTable.Default);
        if (file.Length == 0)
        {
            return users;
        }

        if (users.Length > 0)
        {
            reader.Report($"{at}.acl-file", $"expected nothing, because {at}.users are given");
        }

        return ReadFile(reader, $"{at}.acl-file", file);
    }

    /// <summary>The users that are declared in the settings themselves, as lines of "user NAME rules".</summary>
    /// <param name="reader">The reader of the node's settings.</param>
    /// <param name="at">The path of the settings section that contains <c>users</c>.</param>
    /// <param name="table">The commands that ACL rules may refer to.</param>
    public static string ReadDeclared(SettingsReader reader, string at, CommandTable table)
    {
        StringBuilder lines = new();
        foreach (string name in reader.Names($"{at}.users"))
        {
            string path = $"{SettingPath.Join($"{at}.users", name)}.rules";
            string rules = reader.Text(path);
            if (rules.Contains('\n', StringComparison.Ordinal))
            {
                reader.Report(path, "expected one line of rules");
            }
            else if (AclFile.CheckUser(AclFile.AsBytes(name), AclFile.AsBytes(rules), table, out string? rule) is { } error)
            {
                reader.Report(path, rule is null ? error : $"{error}: '{rule}'");
            }

            lines.Append("user ").Append(AclFile.AsBytes(name)).Append(' ').Append(AclFile.AsBytes(rules)).Append('\n');
        }

        return lines.ToString();
    }

    /// <summary>The passwords of the users that have a <c>password-file</c>, by name.</summary>
    public static Dictionary<string, RotatingSecret> ReadPasswords(SettingsReader reader, string at)
    {
        var passwords = new Dictionary<string, RotatingSecret>(StringComparer.Ordinal);
        foreach (string name in reader.Names($"{at}.users"))
        {
            if (reader.Secrets.ReadOptionalFile($"{SettingPath.Join($"{at}.users", name)}.password") is { } password)
            {
                passwords.Add(name, password);
            }
        }

        return passwords;
    }

    private static string ReadFile(SettingsReader reader, string path, string file)
    {
        try
        {
            string text = SavedText.ReadByteString(reader.Disk, file);
            if (AclFile.Check(file, text) is { } errors)
            {
                reader.Report(path, errors);
            }

            return text;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            reader.Report(path, $"expected a file of users that can be read: {exception.Message}");
            return "";
        }
    }
}
