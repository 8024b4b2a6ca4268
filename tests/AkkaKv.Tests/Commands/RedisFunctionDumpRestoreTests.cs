using System.Text;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests FUNCTION RESTORE with a payload dumped by another server, such as Valkey.</summary>
public sealed class RedisFunctionDumpRestoreTests
{
    /// <summary>The FUNCTION DUMP payload of one library from Valkey 9.1, in hexadecimal.</summary>
    private const string ValkeyDump =
        "F53823216C7561206E616D653D6C0A72656469732E72656769737465725F66756E6374696F6E282766272C66756E6374696F6E282920656E642950004C47506B75132E89";

    [Fact]
    public void Replicas_get_a_payload_of_the_version_that_all_servers_read()
    {
        using TestNode node = new();

        Assert.Equal("OK", node.Ask("FUNCTION", "RESTORE", Encoding.Latin1.GetString(Convert.FromHexString(ValkeyDump))));

        byte[] own = node.Do("FUNCTION", "DUMP").Bytes.ToArray();
        Assert.True(node.Replication.PropagatedBytes.AsSpan().IndexOf(own) > 0);
    }
}
