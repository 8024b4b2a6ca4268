namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>The sequence of operations that one soak client performs.</summary>
internal interface IWorkload
{
    /// <summary>Performs the workload's next operation.</summary>
    Task StepAsync(WorkloadClient client, Random random);
}
