using AkkaKv.Proof.Mutations;

namespace AkkaKv.Proof.Tests;

public sealed class MutantListTests
{
    /// <summary>
    /// The mutation lists in tests/AkkaKv.Proof/Mutations quote source lines. If this test fails because such a line has changed, update the list.
    /// </summary>
    [Fact]
    public void Every_mutant_still_applies_to_the_sources()
    {
        var root = TemporarySourceTree.FindRoot().FullName;
        var mutants = MutantList.Read();
        Assert.True(mutants.Count >= 20);
        foreach (var mutant in mutants)
        {
            Assert.True(mutant.Tests is not null || mutant.Worlds is not null, $"nothing is listed that finds: {mutant.Name}");
            Assert.All(mutant.Changes.GroupBy(change => change.File), changes =>
            {
                var text = File.ReadAllText(Path.Combine(root, changes.Key));
                Assert.NotEqual(text, changes.Aggregate(text, (changed, change) => change.Apply(changed)));
            });
        }
    }

    [Fact]
    public void A_mutant_can_have_several_changes()
    {
        var mutant = Assert.Single(MutantList.Parse(
            ["# wrong twice", "tests Name~One", "worlds shards,drain", "@ a.cs", "< one", "< two", "> 1", "< three", "> 3", "@ b.cs", "< four", "> 4"]));
        Assert.Equal(("wrong twice", new TestSelection("AkkaKv.Tests", "Name~One"), "shards,drain"), (mutant.Name, mutant.Tests, mutant.Worlds));
        Assert.Equal([new("a.cs", "one\ntwo", "1"), new("a.cs", "three", "3"), new("b.cs", "four", "4")], mutant.Changes);
    }

    [Fact]
    public void A_text_that_is_there_twice_or_not_at_all_is_refused()
    {
        var change = new SourceTextReplacement("a.cs", "one", "1");
        Assert.Equal("1 two", change.Apply("one two"));
        Assert.Throws<InvalidDataException>(() => change.Apply("one one"));
        Assert.Throws<InvalidDataException>(() => change.Apply("two"));
    }
}
