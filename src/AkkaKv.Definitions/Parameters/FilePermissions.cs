namespace AkkaKv.Definitions.Parameters;

/// <summary>Permissions of a file as chmod takes them: up to three octal digits.</summary>
public static class FilePermissions
{
    private const int Max = 0x1ff;

    /// <summary>Parses octal permissions; the empty string is 0. Returns Redis's error text, or null.</summary>
    public static string? Parse(string text, out int permissions)
    {
        permissions = 0;
        bool isNegative = text.StartsWith('-');
        foreach (char digit in isNegative ? text[1..] : text)
        {
            if (digit is < '0' or > '7')
            {
                return "argument couldn't be parsed as an octal number";
            }

            permissions = Math.Min((permissions * 8) + (digit - '0'), Max + 1);
        }

        return permissions <= Max && (!isNegative || permissions == 0) ? null : "argument must be between 0 and 777 inclusive";
    }

    /// <summary>Formats file permissions as octal digits, which <see cref="Parse"/> reads.</summary>
    public static string Format(int permissions) => Convert.ToString(permissions, toBase: 8);
}
