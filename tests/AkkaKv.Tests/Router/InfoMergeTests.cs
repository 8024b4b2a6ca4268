using AkkaKv.Router.Merging;

namespace AkkaKv.Tests.Router;

public sealed class InfoMergeTests
{
    [Fact]
    public void An_unknown_section_stays_empty() => Assert.Equal("", InfoReplyMerger.Of(["", ""]));

    [Fact]
    public void A_name_may_be_repeated() => Assert.Equal("module:name=a\r\nmodule:name=b\r\n", InfoReplyMerger.Of(["module:name=a\r\nmodule:name=b\r\n", ""]));

    [Fact]
    public void Human_readable_sizes_are_computed_from_the_sums()
    {
        const string One =
            "blocked_clients:1\r\nused_memory:1048576\r\nused_memory_human:1.00M\r\ntotal_system_memory:2048\r\ntotal_system_memory_human:2.00K\r\n";
        Assert.Equal(
            "blocked_clients:3\r\nused_memory:3145728\r\nused_memory_human:3.00M\r\ntotal_system_memory:2048\r\ntotal_system_memory_human:2.00K\r\n",
            InfoReplyMerger.Of([One, One, One]));
    }
}
