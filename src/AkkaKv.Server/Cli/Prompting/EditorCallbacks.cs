using PrettyPrompt;
using PrettyPrompt.Completion;
using PrettyPrompt.Consoles;
using PrettyPrompt.Documents;
using PrettyPrompt.Highlighting;

namespace AkkaKv.Server.Cli.Prompting;

/// <summary>Gives the line editor a shell's keys, the completions and hints of <see cref="CommandGuide"/>, and a history without secrets.</summary>
internal sealed class EditorCallbacks : PromptCallbacks
{
    private bool _isMenuOpen;
    private bool _wasEmpty;

    /// <summary>
    /// The box with the hint swallows Up and Down, so the history is bound to Page Up and Page Down, and <see cref="TransformKeyPressAsync"/> maps the arrows
    /// to those. Shift-Insert stands for any pasted text.
    /// </summary>
    public static KeyBindings Keys { get; } = new(
        commitCompletion: new(new KeyPressPattern(ConsoleKey.Tab)),
        historyPrevious: new(new KeyPressPattern(ConsoleKey.PageUp)),
        historyNext: new(new KeyPressPattern(ConsoleKey.PageDown)),
        triggerOverloadList: new(new(' '), new(ConsoleKey.Tab), new(ConsoleModifiers.Shift, ConsoleKey.Insert)));

    /// <summary>The line that was entered, if the editor was given only its command's name instead; otherwise null.</summary>
    public string? HiddenLine { get; private set; }

    public void BeginLine() => _isMenuOpen = false;

    /// <summary>Ctrl-D on an empty line ends the input. The callback runs after the key has deleted a character, so it cannot go by its own text.</summary>
    protected override IEnumerable<(KeyPressPattern Pattern, KeyPressCallbackAsync Callback)> GetKeyPressCallbacks() =>
        [(new(ConsoleModifiers.Control, ConsoleKey.D), (_, _, _) => Task.FromResult(_wasEmpty ? new KeyPressCallbackResult("", null) : null))];

    protected override Task<KeyPress> TransformKeyPressAsync(string text, int caret, KeyPress keyPress, CancellationToken cancellationToken)
    {
        _wasEmpty = text.Length == 0;
        return Task.FromResult((keyPress.ConsoleKeyInfo.Modifiers, keyPress.ConsoleKeyInfo.Key) switch
        {
            (ConsoleModifiers.None, ConsoleKey.Tab) => Complete(text, caret),
            (ConsoleModifiers.None, ConsoleKey.UpArrow) or (ConsoleModifiers.Control, ConsoleKey.P) when !_isMenuOpen => Press(ConsoleKey.PageUp),
            (ConsoleModifiers.None, ConsoleKey.DownArrow) or (ConsoleModifiers.Control, ConsoleKey.N) when !_isMenuOpen => Press(ConsoleKey.PageDown),
            (ConsoleModifiers.Control, ConsoleKey.A) => Press(ConsoleKey.Home),
            (ConsoleModifiers.Control, ConsoleKey.E) => Press(ConsoleKey.End),
            (ConsoleModifiers.Control, ConsoleKey.W) => Press(ConsoleKey.Backspace, control: true),
            _ => keyPress,
        });
    }

    /// <summary>The editor saves every line that Enter or Ctrl-C ends, and has no filter. This is the last moment to take a secret out.</summary>
    protected override Task<(string Text, int Caret)> FormatInput(string text, int caret, KeyPress keyPress, CancellationToken cancellationToken)
    {
        var endsLine = keyPress.ConsoleKeyInfo is { Key: ConsoleKey.Enter } or { Key: ConsoleKey.C, Modifiers: ConsoleModifiers.Control };
        var harmless = endsLine ? SecretLines.Shorten(text) : null;
        HiddenLine = harmless is null ? null : text;
        return Task.FromResult(harmless is null ? (text, caret) : (harmless, harmless.Length));
    }

    protected override Task<bool> ShouldOpenCompletionWindowAsync(string text, int caret, KeyPress keyPress, CancellationToken cancellationToken) =>
        Task.FromResult(false);

    protected override Task CompletionWindowOpenedAsync(string text, int caret, CancellationToken cancellationToken) => Task.FromResult(_isMenuOpen = true);

    protected override Task CompletionWindowClosedAsync(string text, int caret, CancellationToken cancellationToken) => Task.FromResult(_isMenuOpen = false);

    protected override Task<TextSpan> GetSpanToReplaceByCompletionAsync(string text, int caret, CancellationToken cancellationToken) =>
        Task.FromResult(TextSpan.FromBounds(StartOfWord(text, caret), caret));

    protected override Task<IReadOnlyList<CompletionItem>> GetCompletionItemsAsync(
        string text, int caret, TextSpan spanToBeReplaced, CancellationToken cancellationToken)
    {
        var before = WordsOf(text[..spanToBeReplaced.Start]);
        return Task.FromResult<IReadOnlyList<CompletionItem>>([.. FindCompletions(text, caret).Select(word => new CompletionItem(
            word + ' ', word, getExtendedDescription: _ => Task.FromResult<FormattedString>(Summarize(word))))]);

        // A keyword has no summary of its own.
        string Summarize(string word) => CommandGuide.Find([.. before, word]) is { } help && help != CommandGuide.Find(before) ? help.Summary : "";
    }

    protected override Task<(IReadOnlyList<OverloadItem>, int ArgumentIndex)> GetOverloadsAsync(string text, int caret, CancellationToken cancellationToken)
    {
        var help = CommandGuide.Find(WordsOf(text[..StartOfWord(text, caret)]));
        return Task.FromResult<(IReadOnlyList<OverloadItem>, int)>((help is null ? [] : [new OverloadItem(help.Usage, help.Summary, "", [])], 0));
    }

    private static int StartOfWord(string text, int caret) => text.AsSpan(0, caret).LastIndexOf(' ') + 1;

    private static string[] WordsOf(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The completions of the word before the caret, in lower case if the user has typed lower case.</summary>
    private static string[] FindCompletions(string text, int caret)
    {
        var start = StartOfWord(text, caret);
        var typed = text[start..caret];
        return [.. CommandGuide.Complete(WordsOf(text[..start]), typed).Select(word => typed.Any(char.IsLower) ? word.ToLowerInvariant() : word)];
    }

    /// <summary>Inserts the rest of the only completion, or else opens the menu.</summary>
    private static KeyPress Complete(string text, int caret) => FindCompletions(text, caret) is [var only]
        ? new KeyPress(new ConsoleKeyInfo('\0', ConsoleKey.Insert, shift: true, alt: false, control: false), only[(caret - StartOfWord(text, caret))..] + ' ')
        : Press(ConsoleKey.Spacebar, control: true);

    private static KeyPress Press(ConsoleKey key, bool control = false) => new(new ConsoleKeyInfo('\0', key, shift: false, alt: false, control));
}
