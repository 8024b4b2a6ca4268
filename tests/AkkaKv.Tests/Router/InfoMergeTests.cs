using AkkaKv.Definitions;
using AkkaKv.Protocol;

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

    [Fact]
    public void A_process_with_two_masters_counts_once()
    {
        const string One = "used_memory:10\r\nused_memory_rss:100\r\nmem_fragmentation_bytes:90\r\nused_cpu_sys:1.5\r\nused_cpu_user:2.0\r\n";
        Assert.Equal(
            "used_memory:40\r\nused_memory_rss:300\r\nmem_fragmentation_bytes:260\r\nused_cpu_sys:4.5\r\nused_cpu_user:6.0\r\n",
            InfoReplyMerger.Of([One, One, One, One], [new HostPort("a", 106380), new("b", 6380), new("a", 6380), new("a", 6381)]));
    }

    [Fact]
    public void Commands_and_errors_are_summed_over_the_masters_that_have_them()
    {
        const string First = "# Commandstats\r\ncmdstat_get:calls=1,usec=4,usec_per_call=4.00\r\n\r\n# Errorstats\r\n";
        const string Second = "# Commandstats\r\ncmdstat_del:calls=1,usec=1,usec_per_call=1.00\r\ncmdstat_get:calls=3,usec=6,usec_per_call=2.00\r\n\r\n"
            + "# Errorstats\r\nerrorstat_ERR:count=2\r\n";

        Assert.Equal(
            "# Commandstats\r\ncmdstat_get:calls=4,usec=10,usec_per_call=2.50\r\ncmdstat_del:calls=1,usec=1,usec_per_call=1.00\r\n\r\n"
                + "# Errorstats\r\nerrorstat_ERR:count=2\r\n",
            InfoReplyMerger.Of([First, Second]));
    }
}
