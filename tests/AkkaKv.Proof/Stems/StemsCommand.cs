using System.CommandLine;
using System.IO.Compression;
using System.Text;
using AkkaKv.Search.Schema;
using AkkaKv.Search.Text;

namespace AkkaKv.Proof.Stems;

/// <summary>Compares the stems of every served language with Snowball's vocabularies, and prints a table in Markdown.</summary>
internal static class StemsCommand
{
    private const int Examples = 3;

    /// <summary>Creates the <c>stems</c> command.</summary>
    public static Command Create()
    {
        var data = new Argument<DirectoryInfo>("FOLDER") { Description = "The vocabularies. Debian's snowball-data has them in /usr/share/snowball/data." };
        var command = new Command("stems", "Compare the stemmers with Snowball's vocabularies.") { data.AcceptExistingOnly() };
        command.SetAction(parsed =>
        {
            Console.WriteLine("| language | words | other stems | examples: word, our stem, Snowball's |\n|---|---|---|---|");
            foreach (SearchLanguage language in Enum.GetValues<SearchLanguage>())
            {
                string folder = Path.Combine(parsed.GetValue(data)!.FullName, SearchLanguages.NameOf(language));
                Console.WriteLine($"| {language} | {(Directory.Exists(folder) ? Compare(language, folder) : "no vocabulary | |")} |");
            }
        });
        return command;
    }

    private static string Compare(SearchLanguage language, string folder)
    {
        var (words, differing, examples) = (0, 0, new string?[Examples]);
        var (buffer, random) = (new byte[Tokenizer.WordLengthMax], new Random(1));
        foreach (var (word, listed) in ReadLines(Path.Combine(folder, "voc.txt")).Zip(ReadLines(Path.Combine(folder, "output.txt"))))
        {
            // Older vocabularies write Romanian with cedillas, whereas our stems have the proper letters.
            string expected = language == SearchLanguage.Romanian ? listed.Replace('ş', 'ș').Replace('ţ', 'ț') : listed;
            string stem = Encoding.UTF8.GetString(Stemming.Stem(language, Encoding.UTF8.GetBytes(word), buffer));
            words++;
            if (stem == expected)
            {
                continue;
            }

            // Every difference has the same chance to be an example.
            int place = ++differing <= Examples ? differing - 1 : random.Next(differing);
            if (place < Examples)
            {
                examples[place] = $"{word}, {stem}, {expected}";
            }
        }

        return FormattableString.Invariant($"{words:N0} | {differing:N0} ({(double)differing / words:P1}) | {string.Join("; ", examples.OfType<string>())}");
    }

    /// <summary>Large vocabularies are compressed.</summary>
    private static IEnumerable<string> ReadLines(string file)
    {
        using var reader = File.Exists(file) ? File.OpenText(file) : new StreamReader(new GZipStream(File.OpenRead(file + ".gz"), CompressionMode.Decompress));
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }
}
