using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Engine.Migrations;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// The arguments of MIGRATE host port key|"" destination-db timeout [COPY] [REPLACE] [AUTH password] [AUTH2 username password] [KEYS key ...].
/// </summary>
internal readonly ref struct MigrationRequest
{
    private const int KeyPosition = 3;
    private const int DatabasePosition = 4;
    private const int TimeoutPosition = 5;
    private const int FirstOption = 6;
    private const long TimeoutDefaultMs = 1000;

    /// <summary>Whether the migrated keys also stay on this server (the COPY option).</summary>
    public bool Copy { get; private init; }

    /// <summary>Whether MIGRATE overwrites existing keys on the target server (the REPLACE option).</summary>
    public bool Replace { get; private init; }

    /// <summary>The argument index of the user name with which MIGRATE logs in to the target server; 0 if there is no AUTH2 option.</summary>
    public int UserPosition { get; private init; }

    /// <summary>The argument index of the password for the target; 0 if none is given.</summary>
    public int PasswordPosition { get; private init; }

    /// <summary>The argument index of the first key to migrate.</summary>
    public int FirstKey { get; private init; }

    /// <summary>The number of keys to migrate.</summary>
    public int KeyCount { get; private init; }

    /// <summary>The number of the destination database on the target server.</summary>
    public long TargetDatabase { get; private init; }

    /// <summary>The server that MIGRATE sends the keys to.</summary>
    public MigrationTarget Target { get; private init; }

    /// <summary>Parses MIGRATE's arguments; on failure writes the error and returns false.</summary>
    public static bool TryRead(CommandContext context, out MigrationRequest request)
    {
        request = default;
        RequestArguments args = context.Args;
        bool copy = false;
        bool replace = false;
        int user = 0;
        int password = 0;
        int first = KeyPosition;
        int count = 1;
        for (int i = FirstOption; i < args.Count; i++)
        {
            int more = args.Count - 1 - i;
            if (context.IsWord(i, "COPY"u8))
            {
                copy = true;
            }
            else if (context.IsWord(i, "REPLACE"u8))
            {
                replace = true;
            }
            else if (context.IsWord(i, "AUTH"u8) && more >= 1)
            {
                password = ++i;
            }
            else if (context.IsWord(i, "AUTH2"u8) && more >= 2)
            {
                user = ++i;
                password = ++i;
            }
            else if (context.IsWord(i, "KEYS"u8))
            {
                if (!args[KeyPosition].IsEmpty)
                {
                    context.Reply.Error("ERR When using MIGRATE KEYS option, the key argument must be set to the empty string"u8);
                    return false;
                }

                first = i + 1;
                count = args.Count - first;
                break;
            }
            else
            {
                context.Reply.Error(CommonErrorReplies.Syntax);
                return false;
            }
        }

        if (!context.TryReadInteger(TimeoutPosition, out long timeoutMs) || !context.TryReadInteger(DatabasePosition, out long database))
        {
            return false;
        }

        request = new MigrationRequest
        {
            Copy = copy,
            Replace = replace,
            UserPosition = user,
            PasswordPosition = password,
            FirstKey = first,
            KeyCount = count,
            TargetDatabase = database,
            Target = new MigrationTarget(Encoding.UTF8.GetString(args[1]), ReadPort(args[2]), timeoutMs <= 0 ? TimeoutDefaultMs : timeoutMs),
        };
        return true;
    }

    /// <summary>Parses MIGRATE's port argument. An invalid port becomes 0, so that connecting to the target server fails.</summary>
    private static int ReadPort(ReadOnlySpan<byte> text) => DecimalNumber.TryParse(text, out long port) && port is > 0 and <= ushort.MaxValue ? (int)port : 0;
}
