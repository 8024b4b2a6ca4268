using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Manual;

/// <summary>The terminal session of a guide, whose commands are all of <c>akkakv</c>, typed at a server that is no machine of <c>akkakv start</c>.</summary>
internal static class GuideSession
{
    /// <summary>Runs each command until it prints what the page shows, apart from what <paramref name="mask"/> hides in both.</summary>
    public static async Task TypeAsync(string page, int port, Func<string, string>? mask = null)
    {
        mask ??= text => text;
        string session = MarkdownPage.Named(page).Blocks.Single(block => block.StartsWith("$ ", StringComparison.Ordinal))
            .Replace("cli --data-dir /var/lib/akkakv", "cli -p 7000").Replace("--data-dir /var/lib/akkakv", "--at 127.0.0.1:7000");
        foreach (string[] step in $"\n{session.TrimEnd()}".Split("\n$ ")[1..].Select(step => step.Split('\n')))
        {
            string[] words = [.. step[0].Replace("7000", $"{port}").Split(' ').Select(word => word.Trim('\''))];

            // The page shows a terminal, which gets the type of a reply. A new cluster takes rules only when it has its feature level.
            string shown = string.Join('\n', step[1..]).Replace("(integer) ", "").Replace("(error) ", "");
            await Eventually.TrueAsync($"'{shown}' from {step[0]}", async () =>
            {
                using TestProcess command = TestProcess.AkkaKv(words[1..]);
                await command.EndAsync();
                return mask(command.Output.TrimEnd()) == mask(shown);
            });
        }
    }
}
