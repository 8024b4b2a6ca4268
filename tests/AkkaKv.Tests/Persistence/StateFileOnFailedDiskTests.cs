using System.Reflection;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence;

public sealed class StateFileOnFailedDiskTests
{
    [Fact]
    public void A_file_that_cannot_even_be_seen_does_not_count_as_deleted() =>
        Assert.Throws<IOException>(new StateFile(DispatchProxy.Create<IDisk, FailedDisk>(), "/data", "quorum.json").Delete);

    /// <summary>Fails every call. As in .NET, the questions whether a path exists then answer no.</summary>
    public class FailedDisk : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name.EndsWith("Exists", StringComparison.Ordinal) ? false : throw new IOException("Input/output error");
    }
}
