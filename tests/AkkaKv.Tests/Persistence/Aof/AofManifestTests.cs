using System.Text;
using AkkaKv.Persistence.Aof;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>Tests the manifest of the append-only file: Redis's text format, its validity rules, and how it changes during a rewrite.</summary>
public sealed class AofManifestTests
{
    private static readonly AofFileNames Names = new("appendonly.aof");

    [Fact]
    public void A_manifest_of_Redis_is_read_and_written_back_as_it_was()
    {
        const string text = "file appendonly.aof.4.base.rdb seq 4 type b\nfile appendonly.aof.3.base.rdb seq 3 type h\nfile appendonly.aof.9.incr.aof seq 9 "
            + "type i\nfile appendonly.aof.10.incr.aof seq 10 type i\n";
        var manifest = Parse(text);
        Assert.Equal("appendonly.aof.4.base.rdb", manifest.Base!.Name);
        Assert.Equal([9, 10], manifest.Increments.Select(file => file.Sequence));
        Assert.Equal(["appendonly.aof.3.base.rdb"], manifest.History.Select(file => file.Name));
        Assert.Equal((4, 10), (manifest.LastBaseSequence, manifest.LastIncrementSequence));
        Assert.Equal(text, manifest.ToText());
    }

    [Fact]
    public void Comments_quotes_reordered_fields_and_unknown_fields_are_accepted()
    {
        var manifest = Parse("# made by hand\nTYPE b seq 1 FILE \"my file.rdb\" note x\nfile 'a\\'b' seq 2 type i\nfile \"c\\x41\\\"\" seq 3 type i\n");
        Assert.Equal("my file.rdb", manifest.Base!.Name);
        Assert.Equal(["a'b", "cA\""], manifest.Increments.Select(file => file.Name));
        Assert.Equal(manifest.ToText(), Parse(manifest.ToText()).ToText());
        Assert.StartsWith("file \"my file.rdb\" seq 1 type b\n", manifest.ToText());
    }

    [Theory]
    [InlineData("é.aof")]
    [InlineData("\"\\xc3\\xa9.aof\"")]
    public void A_name_outside_ASCII_is_read_as_we_write_it_and_as_Redis_does(string written) =>
        Assert.Equal("é.aof", Parse($"file {written} seq 1 type b\n").Base!.Name);

    [Theory]
    [InlineData("", "the manifest is empty")]
    [InlineData("file a seq 1 type b", "line 1 of the manifest: it has no end")]
    [InlineData("file a seq 1\n", "line 1 of the manifest: expected 'file NAME")]
    [InlineData("\n", "line 1 of the manifest: expected 'file NAME")]
    [InlineData("file a seq 1 type b extra\n", "line 1 of the manifest: expected 'file NAME")]
    [InlineData("file a seq 0 type b\n", "line 1 of the manifest: expected 'file NAME")]
    [InlineData("file a seq x type b\n", "line 1 of the manifest: 'x' is not a sequence number")]
    [InlineData("file a seq 99999999999999999999 type b\n", "is not a sequence number")]
    [InlineData("file a seq -1 type b\n", "is not a sequence number")]
    [InlineData("file a seq 1 type x\n", "line 1 of the manifest: unknown type of file")]
    [InlineData("file ../a seq 1 type b\n", "line 1 of the manifest: a file is named without a path")]
    [InlineData("file .. seq 1 type b\n", "line 1 of the manifest: a file is named without a path")]
    [InlineData("file a seq 1 type b\nfile b seq 2 type b\n", "line 2 of the manifest: there is a base already")]
    [InlineData("file a seq 2 type i\nfile b seq 2 type i\n", "line 2 of the manifest: the sequence numbers of increments must grow")]
    [InlineData("file \"a seq 1 type b\n", "line 1 of the manifest: expected 'file NAME")]
    [InlineData("file \"a\"b seq 1 type b\n", "line 1 of the manifest: expected 'file NAME")]
    public void An_invalid_manifest_is_refused_with_its_line(string text, string expected) =>
        Assert.Contains(expected, Assert.Throws<AofFormatException>(() => Parse(text)).Message);

    [Fact]
    public void A_line_longer_than_Redis_reads_is_refused() =>
        Assert.Contains("it is too long", Assert.Throws<AofFormatException>(() => Parse($"file {new string('a', 1024)} seq 1 type b\n")).Message);

    [Fact]
    public void A_rewrite_begins_an_increment_and_ends_with_a_base_that_has_everything_before_it()
    {
        var manifest = Parse("file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n").WithIncrement(Names);
        Assert.Equal(["appendonly.aof.1.base.rdb", "appendonly.aof.1.incr.aof", "appendonly.aof.2.incr.aof"], manifest.FilesToLoad.Select(file => file.Name));
        manifest = manifest.WithBase(Names);
        Assert.Equal(["appendonly.aof.2.base.rdb", "appendonly.aof.2.incr.aof"], manifest.FilesToLoad.Select(file => file.Name));
        Assert.Equal(["appendonly.aof.1.base.rdb", "appendonly.aof.1.incr.aof"], manifest.History.Select(file => file.Name));
        Assert.Equal("file appendonly.aof.2.base.rdb seq 2 type b\nfile appendonly.aof.2.incr.aof seq 2 type i\n", manifest.WithoutHistory().ToText());
    }

    [Fact]
    public void A_base_of_another_history_comes_with_an_increment_of_its_own()
    {
        var manifest = Parse("file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.5.incr.aof seq 5 type i\n").WithBaseAndIncrement(Names);
        Assert.Equal(["appendonly.aof.2.base.rdb", "appendonly.aof.6.incr.aof"], manifest.FilesToLoad.Select(file => file.Name));
        Assert.Equal(2, manifest.History.Count);
        Assert.Equal(["appendonly.aof.3.base.rdb"], manifest.WithBaseOnly(Names).FilesToLoad.Select(file => file.Name));
    }

    [Fact]
    public void The_single_file_of_an_older_Redis_becomes_the_base_under_its_name() =>
        Assert.Equal("file appendonly.aof seq 1 type b\n", AofManifest.OfSingleFile(Names).ToText());

    [Fact]
    public void Mutated_manifests_are_read_or_refused()
    {
        var random = new Random(11);
        var original = "file appendonly.aof.1.base.rdb seq 1 type b\nfile \"a \\x41.incr.aof\" seq 1 type i\n# x\nfile old seq 9 type h\n"u8.ToArray();
        var refused = 0;
        for (var round = 0; round < 20_000; round++)
        {
            var bytes = original.ToList();
            for (var change = random.Next(1, 4); change > 0; change--)
            {
                var at = random.Next(bytes.Count);
                if (random.Next(3) == 0)
                {
                    bytes.RemoveAt(at);
                }
                else if (random.Next(2) == 0)
                {
                    bytes.Insert(at, (byte)random.Next(256));
                }
                else
                {
                    bytes[at] = (byte)random.Next(256);
                }
            }

            try
            {
                var manifest = AofManifest.Parse(bytes.ToArray());
                Assert.All(manifest.FilesToLoad, file => Assert.DoesNotContain('/', file.Name));
                Assert.Equal(manifest.ToText(), Parse(manifest.ToText() is { Length: > 0 } text ? text : "# nothing\n").ToText());
            }
            catch (AofFormatException)
            {
                refused++;
            }
        }

        Assert.InRange(refused, 1000, 19_000);
    }

    [Fact]
    public void Every_flipped_bit_and_every_truncation_of_a_manifest_is_detected_or_changes_nothing()
    {
        var manifest = AofManifest.Empty.WithBaseAndIncrement(Names).WithIncrement(Names).WithIncrement(Names);
        var bytes = manifest.ToBytes();
        Assert.Equal(manifest.ToText(), AofManifest.Parse(bytes).ToText());
        for (var length = 0; length < bytes.Length; length++)
        {
            Assert.Throws<AofFormatException>(() => AofManifest.Parse(bytes.AsSpan(0, length)));
        }

        for (var bit = 0; bit < bytes.Length * 8; bit++)
        {
            byte[] damaged = [.. bytes];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            if (Record.Exception(() => AofManifest.Parse(damaged)) is not AofFormatException)
            {
                Assert.Equal(manifest.ToText(), AofManifest.Parse(damaged).ToText());
            }
        }
    }

    private static AofManifest Parse(string text) => AofManifest.Parse(Encoding.UTF8.GetBytes(text));
}
