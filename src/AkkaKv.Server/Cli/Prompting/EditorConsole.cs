using PrettyPrompt.Consoles;

namespace AkkaKv.Server.Cli.Prompting;

/// <summary>The terminal as the line editor sees it.</summary>
/// <remarks>
/// The editor inserts keys that arrive together as one text, even if Enter is among them. Pasted commands, or keys that a slow link delivers at once, would
/// then merge into one line. So this class reports a waiting key only if it continues plain text or an escape sequence.
/// </remarks>
internal sealed class EditorConsole : SystemConsole, IConsole
{
    private const char Escape = '\u001b';

    private ConsoleKeyInfo? _next;
    private char _last;

    bool IConsole.KeyAvailable
    {
        get
        {
            _next ??= Console.KeyAvailable ? Console.ReadKey(intercept: true) : null;
            return _next is { } next && !char.IsControl(next.KeyChar) && (_last == Escape || !char.IsControl(_last));
        }
    }

    public static void DiscardWaitingKeys()
    {
        while (Console.KeyAvailable)
        {
            Console.ReadKey(intercept: true);
        }
    }

    public override ConsoleKeyInfo ReadKey(bool intercept)
    {
        var key = _next ?? Console.ReadKey(intercept);
        (_next, _last) = (null, key.KeyChar);

        // A command has one line, so Enter submits it whatever the modifiers are.
        return key.Key == ConsoleKey.Enter || key.KeyChar == '\n' ? new ConsoleKeyInfo('\r', ConsoleKey.Enter, false, false, false) : key;
    }

    public void DiscardTypedAhead()
    {
        _next = null;
        DiscardWaitingKeys();
    }

    /// <summary>Leaves the terminal's mode alone. The mode only serves to tell Shift-Enter from Enter, and would outlast a killed process.</summary>
    void IConsole.SetModifyOtherKeys(bool enabled)
    {
    }
}
