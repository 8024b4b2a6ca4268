namespace AkkaKv.Proof.Soak.Endurance;

/// <summary>What one member uses of its machine.</summary>
/// <param name="Member">The member's address.</param>
/// <param name="ProcessId">Tells whether two measurements are of the same process.</param>
/// <param name="Age">The time since the start of the process.</param>
/// <param name="Role">The member's duties.</param>
/// <param name="ResidentMb">Resident memory.</param>
/// <param name="Threads">The number of threads.</param>
/// <param name="Descriptors">The number of open files and sockets.</param>
/// <param name="DiskMb">The size of its files, rounded up.</param>
/// <param name="ProcessorMsPerSecond">Processor time, since the previous look.</param>
internal sealed record MemberUsage(
    string Member, int ProcessId, TimeSpan Age, MemberRole Role, double ResidentMb, int Threads, int Descriptors, int DiskMb, double ProcessorMsPerSecond)
{
    public override string ToString() => $"{Member} {Role}, {Age.TotalMinutes:0} min old: "
        + $"{ResidentMb:0} MB, {Threads} threads, {Descriptors} descriptors, {DiskMb} MB on disk, {ProcessorMsPerSecond:0.0} ms/s";
}
