using System.Text;
using PrettyPrompt;

namespace AkkaKv.Server.Cli.Prompting;

/// <summary>Reads lines with PrettyPrompt, which provides editing, the history, and the boxes for completions and hints.</summary>
internal sealed class LineEditor : ILineReader
{
    private const int ColumnsMin = 40;
    private const int RowsMin = 10;

    /// <summary>The library keeps so many rows free below the prompt, and two more for the border.</summary>
    private const int CompletionRows = 5;

    private readonly PromptConfiguration _configuration = new(EditorCallbacks.Keys, maxCompletionItemsCount: CompletionRows);
    private readonly EditorCallbacks _callbacks = new();
    private readonly EditorConsole _console = new();
    private Prompt _prompt;

    /// <summary>Creates an editor that keeps its history in a file, or only in memory if the path is null.</summary>
    public LineEditor(string? historyPath) => _prompt = new Prompt(historyPath, _callbacks, _console, _configuration);

    /// <summary>Whether the output is a terminal that can move its cursor, and is large enough.</summary>
    public static bool FitsTerminal => !Console.IsOutputRedirected
        && (OperatingSystem.IsWindows() || Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb" or "unknown"))
        && Console.WindowWidth >= ColumnsMin && Console.WindowHeight >= RowsMin;

    /// <summary>Returns the next line, an empty one after Ctrl-C, or null after Ctrl-D.</summary>
    public async Task<byte[]?> ReadLineAsync(string label)
    {
        // Long host names must leave room for typing.
        var half = Math.Max(Console.WindowWidth, ColumnsMin) / 4;
        _configuration.Prompt = label.Length > 2 * half ? $"{label[..(half - 2)]}..{label[^half..]}" : label;
        _callbacks.BeginLine();
        var result = await _prompt.ReadLineAsync().ConfigureAwait(false);
        try
        {
            // This only waits until the line is in the history file, and leaves the prompt usable.
            await _prompt.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"The history is not saved: {e.Message}").ConfigureAwait(false);
            _prompt = new Prompt(null, _callbacks, _console, _configuration);
        }

        return result is KeyPressCallbackResult ? null : Encoding.UTF8.GetBytes(result.IsSuccess ? _callbacks.HiddenLine ?? result.Text : "");
    }

    public void DiscardTypedAhead() => _console.DiscardTypedAhead();
}
